# Replaces this pod's data for a restore, and keeps the old data in a folder /data/old.*.
#
#   sh replace-data --empty            first, in all pods but one: lets the server copy the data from that one
#   sh replace-data SOURCE [OPTIONS]   then, in that one: restores a backup, as "zab restore" does
set -eu

fail() { echo "Nothing was changed. $1" >&2; exit 1; }
[ "${SERVER_STOPPED:-}" ] || fail "The server still runs in this pod. First upgrade with stopped=true and --wait."
[ "${1:-}" ] || fail "Give a backup, or --empty."

# The old data stays in place until the new data is complete.
rm -rf /data/incoming
mkdir -m 700 /data/incoming
if [ "$*" = --empty ]; then
  # A server without its vote cannot start an empty ensemble, which a new server could.
  ./zab rejoin --config /etc/zab/zab.conf --data /data/incoming >/dev/null
else
  ./zab restore "$@" --config /etc/zab/zab.conf --data /data/incoming
fi

# A server refuses to start while this marker exists.
cd /data
touch restore-incomplete
sync -f .
old=$(mktemp -d /data/old.XXXXXX)
for file in *; do
  case $file in
    incoming | lost+found | old.* | restore-incomplete) ;;
    *) mv "$file" "$old" ;;
  esac
done
mv incoming/* .
rmdir incoming
sync -f .
rm restore-incomplete
echo "The data is replaced. The old data is in $old."
