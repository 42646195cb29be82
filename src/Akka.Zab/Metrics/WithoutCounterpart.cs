namespace Akka.Zab.Metrics;

/// <summary>ZooKeeper's metrics for parts that this server does not have. They stay 0, so that dashboards find them.</summary>
internal static class WithoutCounterpart
{
    public const string Description = "Always 0: it measures a part of ZooKeeper that Akka.Zab does not have.";

    public static IReadOnlyList<string> Counters { get; } =
    [
        // Watches of disconnected clients are removed at once, not by a cleaner.
        "add_dead_watcher_stall_time", "dead_watchers_cleared", "dead_watchers_queued",
        // Replies are encoded from the tree, and not cached.
        "response_packet_cache_hits", "response_packet_cache_misses",
        "response_packet_get_children_cache_hits", "response_packet_get_children_cache_misses",
        // Clients are refused at a limit, not at random.
        "connection_drop_probability",
        "ensemble_auth_skip", "quit_leading_due_to_disloyal_voter",
        "prep_processor_request_queued", "request_commit_queued", "sessionless_connections_expired",
        // Requests are never dropped for being late.
        "stale_requests", "stale_requests_dropped", "stale_replies", "throttled_ops", "request_throttle_wait_count",
        "requests_not_forwarded_to_commit_processor", "skip_learner_request_to_next_processor_count",
        "cnxn_closed_without_zk_server_running", "watch_bytes",
        // A TLS port accepts no plain connections.
        "insecure_admin_count",
    ];

    public static IReadOnlyList<string> Summaries { get; } =
    [
        "close_session_prep_time", "connection_token_deficit", "dead_watchers_cleaner_latency",
        // Reads and commits pass through one mailbox: there is no CommitProcessor with its queues.
        "commit_commit_proc_req_queued", "concurrent_request_processing_in_commit_processor",
        "local_write_committed_time_ms", "pending_session_queue_size", "prep_processor_queue_time_ms",
        "read_commit_proc_issued", "read_commit_proc_req_queued", "read_commitproc_time_ms", "read_final_proc_time_ms",
        "reads_after_write_in_session_queue", "reads_issued_from_session_queue", "requests_in_session_queue",
        "server_write_committed_time_ms", "session_queues_drained", "sync_processor_queue_flush_time_ms",
        "time_waiting_empty_pool_in_commit_processor_read_ms", "write_batch_time_in_commit_processor",
        "write_commit_proc_issued", "write_commit_proc_req_queued", "write_commitproc_time_ms", "write_final_proc_time_ms",
        "learner_request_processor_queue_size", "netty_queued_buffer_capacity", "request_throttle_queue_time_ms",
        "socket_closing_time", "sync_processor_queue_time_ms",
        // Observers follow the leader.
        "om_commit_process_time_ms", "om_proposal_process_time_ms",
    ];
}
