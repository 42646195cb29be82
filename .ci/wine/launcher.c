/* Stands in for dotnet.exe, which the runtime packs do not have. */
#include <windows.h>

int hostfxr_main(int argc, wchar_t **argv);

/* Wine 8 would load the runtime at low addresses, where the JIT compiler fails with internal errors. */
static void reserve_low_addresses(void)
{
    const ULONG_PTR granularity = 64 << 10, limit = 8ULL << 30;
    MEMORY_BASIC_INFORMATION region;
    ULONG_PTR address = granularity;
    while (address < limit && VirtualQuery((void *)address, &region, sizeof region)) {
        if (region.State == MEM_FREE)
            VirtualAlloc((void *)address, min(region.RegionSize, limit - address), MEM_RESERVE, PAGE_NOACCESS);
        address += (region.RegionSize + granularity - 1) / granularity * granularity;
    }
}

int wmain(int argc, wchar_t **argv)
{
    reserve_low_addresses();
    return hostfxr_main(argc, argv);
}
