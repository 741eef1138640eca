#include "actors/gateway/rest/routes.h"

#include <array>

#include "actors/client/usage.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/factor_handlers.h"
#include "actors/gateway/rest/fsck_run.h"
#include "actors/gateway/rest/health_views.h"
#include "actors/gateway/rest/policy_handlers.h"
#include "actors/gateway/rest/restore_views.h"
#include "actors/gateway/rest/team_views.h"
#include "actors/gateway/rest/tls_views.h"
#include "messages/cluster/servers.h"
#include "messages/cluster/space.h"
#include "messages/cluster/troubled_files.h"
#include "messages/doors/activity.h"

namespace dfs::gateway {

namespace {

constexpr const char* kConditions =
    "If-Match If-None-Match If-Modified-Since If-Unmodified-Since If-Range Range";

#define DFS_NAMED(flow) (NamedHandler{flow, #flow})

constexpr std::array kRoutes = {
    Route{"GET", "/api/v1/welcome", DFS_NAMED(show_welcome),
          "who is logged in, and whether strangers may sign up", "", nullptr,
          schema_of<WelcomeView>}
        .with(Admission::anybody),
    Route{"POST", "/api/v1/session", DFS_NAMED(log_in), "log in", "", schema_of<Credentials>,
          schema_of<SessionView>}
        .with(Admission::anybody),
    Route{"GET", "/api/v1/session", DFS_NAMED(show_session), "who is logged in", "", nullptr,
          schema_of<SessionView>},
    Route{"PUT", "/api/v1/session", DFS_NAMED(change_password), "change one's password", "",
          schema_of<NewPassword>, schema_of<SessionView>},
    Route{"DELETE", "/api/v1/session", DFS_NAMED(log_out), "log out"},
    Route{"POST", "/api/v1/users", DFS_NAMED(sign_up), "become a user, and log in", "",
          schema_of<Credentials>, schema_of<SessionView>}
        .with(Admission::anybody),
    Route{"POST", "/api/v1/oidc/begin", DFS_NAMED(begin_oidc), "begin a log-in by OpenID Connect",
          "", nullptr, schema_of<OidcLogInBegun>}
        .with(Admission::anybody),
    Route{"POST", "/api/v1/oidc/finish", DFS_NAMED(finish_oidc),
          "log in with the answer of the provider", "", schema_of<FinishOidcLogIn>,
          schema_of<SessionView>}
        .with(Admission::anybody),

    Route{"GET", "/api/v1/factor", DFS_NAMED(show_factor), "one's own second factor", "", nullptr,
          schema_of<FactorView>},
    Route{"POST", "/api/v1/factor/begin", DFS_NAMED(begin_factor),
          "get a secret for a second factor", "", schema_of<FactorOrder>,
          schema_of<FactorOfferView>}
        .with(Admission::anybody),
    Route{"POST", "/api/v1/factor/confirm", DFS_NAMED(confirm_factor),
          "add that second factor, and log in", "", schema_of<FactorOrder>,
          schema_of<NewFactorView>}
        .with(Admission::anybody),
    Route{"POST", "/api/v1/factor/remove", DFS_NAMED(remove_factor),
          "remove one's own second factor", "", schema_of<FactorOrder>, schema_of<FactorView>}
        .with(Admission::anybody),
    Route{"DELETE", "/api/v1/factors/{user}", DFS_NAMED(reset_factor),
          "remove the second factor of another user", "", nullptr, schema_of<FactorView>},
    Route{"PUT", "/api/v1/factor-demand", DFS_NAMED(demand_factor),
          "demand a second factor of administrators", "", nullptr, schema_of<FactorView>},
    Route{"DELETE", "/api/v1/factor-demand", DFS_NAMED(waive_factor), "demand it no longer", "",
          nullptr, schema_of<FactorView>},

    Route{"GET", "/api/v1/files{path}", DFS_NAMED(get_file), "the content of a file",
          "at download preview", nullptr, nullptr, kConditions, "206 304 412 416"},
    Route{"PUT", "/api/v1/files{path}", DFS_NAMED(put_file), "give a file new content", "parents",
          nullptr, schema_of<ChangeView>,
          "If-Match If-None-Match If-Unmodified-Since X-ZDFS-Mode X-ZDFS-Mtime X-OC-Mtime",
          "201 412"},
    Route{"DELETE", "/api/v1/files{path}", DFS_NAMED(remove_entry), "remove a file or a directory",
          "recursive", nullptr, schema_of<RemovedView>,
          "If-Match If-None-Match If-Unmodified-Since", "412"},
    Route{"GET", "/api/v1/stat{path}", DFS_NAMED(stat_entry), "what is at a path", "at", nullptr,
          schema_of<EntryView>},
    Route{"GET", "/api/v1/list{path}", DFS_NAMED(list_directory), "a page of a directory, by name",
          "after limit at", nullptr, schema_of<ListView>},
    Route{"GET", "/api/v1/find{path}", DFS_NAMED(find_entries),
          "names below a directory that fit a pattern", "name limit", nullptr,
          schema_of<FoundView>},
    Route{"POST", "/api/v1/mkdir{path}", DFS_NAMED(make_directory), "make a directory", "parents",
          nullptr, schema_of<ChangeView>, "X-ZDFS-Mode X-ZDFS-Mtime X-OC-Mtime", "201"},
    Route{"POST", "/api/v1/move", DFS_NAMED(move_entry), "rename or move", "", schema_of<MoveOrder>,
          schema_of<ChangeView>},
    Route{"POST", "/api/v1/copy", DFS_NAMED(copy_entry),
          "copy a file or a directory inside the cluster", "at", schema_of<MoveOrder>,
          schema_of<ChangeView>},
    Route{"GET", "/api/v1/zip{path}", DFS_NAMED(get_zip), "a directory as a ZIP archive", "at"},
    Route{"POST", "/api/v1/zip{path}", NamedHandler{get_zip, "get_zip_of_selection"},
          "the entries that a form with fields `name` selects, as a ZIP archive", "at"}
        .with(Admission::form),

    Route{"OPTIONS", "/api/v1/uploads{path}", DFS_NAMED(describe_uploads),
          "the version and the extensions of tus", "", nullptr, nullptr, "", "204"},
    Route{"POST", "/api/v1/uploads{path}", DFS_NAMED(begin_upload),
          "begin an upload that can be continued", "parents", nullptr, nullptr,
          "Upload-Length Upload-Metadata If-Match If-None-Match If-Unmodified-Since X-ZDFS-Mode "
          "X-ZDFS-Mtime X-OC-Mtime",
          "201 412"},
    Route{"GET", "/api/v1/uploads{path}", DFS_NAMED(show_upload), "how much of an upload is stored",
          "file length name"},
    Route{"PATCH", "/api/v1/uploads{path}", DFS_NAMED(continue_upload), "add bytes to an upload",
          "file length name", nullptr, nullptr, "Upload-Offset", "204 412 415"},
    Route{"DELETE", "/api/v1/uploads{path}", DFS_NAMED(cancel_upload), "give an upload up",
          "file length name", nullptr, nullptr, "", "204"},

    Route{"GET", "/api/v1/access{path}", DFS_NAMED(show_access),
          "the users and groups with whom this is shared", "", nullptr, schema_of<AccessView>},
    Route{"POST", "/api/v1/access{path}", DFS_NAMED(change_access),
          "share this and all below it with a user or a group", "", schema_of<AccessOrder>,
          schema_of<AccessView>},
    Route{"GET", "/api/v1/shared", DFS_NAMED(list_shared_with_me),
          "what other users have shared with this one", "after limit", nullptr,
          schema_of<SharedView>},
    Route{"POST", "/api/v1/link{path}", DFS_NAMED(make_link), "make a short link for others", "",
          schema_of<LinkOrder>, schema_of<LinkView>, "", "201"},
    Route{"GET", "/api/v1/links", DFS_NAMED(list_links), "one's own short links", "", nullptr,
          schema_of<LinksView>},
    Route{"DELETE", "/api/v1/links/{id}", DFS_NAMED(end_link), "end a short link", "", nullptr,
          schema_of<LogOutReply>},
    Route{"POST", "/s/{code}/visit", DFS_NAMED(visit_link), "open a short link", "",
          schema_of<VisitOrder>, schema_of<VisitView>}
        .with(Admission::anybody),
    Route{"GET", "/s/{code}/list{path}", DFS_NAMED(list_in_link), "a page of a shared directory",
          "after", nullptr, schema_of<VisitedList>}
        .with(Admission::anybody),
    Route{"GET", "/s/{code}/files{path}", DFS_NAMED(get_file_in_link), "a shared file",
          "download preview", nullptr, nullptr, kConditions, "206 304 412 416"}
        .with(Admission::anybody),
    Route{"GET", "/s/{code}/zip{path}", DFS_NAMED(get_zip_in_link),
          "a shared directory as a ZIP archive"}
        .with(Admission::anybody),

    Route{"GET", "/api/v1/trash{path}", DFS_NAMED(list_trash), "what was removed below a directory",
          "until", nullptr, schema_of<TrashView>},
    Route{"DELETE", "/api/v1/history{path}", DFS_NAMED(forget_entry),
          "forget former versions, or what was removed, for good", "at", nullptr,
          schema_of<ForgetHistoryReply>},
    Route{"GET", "/api/v1/history{path}", DFS_NAMED(show_history),
          "what a name stood for, and when", "", nullptr, schema_of<HistoryView>},
    Route{"POST", "/api/v1/restore{path}", DFS_NAMED(restore_entry), "bring back what was there",
          "at parents", nullptr, schema_of<RestoredView>},
    Route{"GET", "/api/v1/blocks{path}", DFS_NAMED(show_blocks), "where the blocks of a file are"},
    Route{"POST", "/api/v1/share{path}", DFS_NAMED(share_entry),
          "make a link for others to read this", "", schema_of<ShareOrder>, schema_of<ShareView>},
    Route{"GET", "/share/{link}", DFS_NAMED(get_shared), "what such a link leads to", "", nullptr,
          nullptr, kConditions, "206 304 412 416"}
        .with(Admission::anybody),
    Route{"GET", "/api/v1/events", DFS_NAMED(follow_events), "what happens, as server-sent events",
          "since path follow own"},
    Route{"GET", "/api/v1/activity", DFS_NAMED(list_activity), "what happened, the newest first",
          "until limit path own", nullptr, schema_of<ActivityPage>},

    Route{"GET", "/api/v1/snapshots", DFS_NAMED(list_folder_snapshots),
          "the snapshots that this user can read; with a path, those at, above and below it",
          "path", nullptr, schema_of<FolderSnapshots>},
    Route{"POST", "/api/v1/snapshots", DFS_NAMED(make_folder_snapshot),
          "keep a folder as it is now", "", schema_of<SnapshotOrder>, schema_of<FolderSnapshot>, "",
          "201"},
    Route{"DELETE", "/api/v1/snapshots", DFS_NAMED(delete_folder_snapshot), "delete a snapshot",
          "id", nullptr, schema_of<DeleteSnapshotReply>},
    Route{"GET", "/api/v1/snapshot-schedules", DFS_NAMED(list_folder_schedules),
          "the schedules of snapshots that this user can see", "", nullptr,
          schema_of<FolderSchedules>},
    Route{"PUT", "/api/v1/snapshot-schedules", DFS_NAMED(set_folder_schedule),
          "give a folder a schedule of snapshots, or end it", "", schema_of<ScheduleOrder>,
          schema_of<SnapshotScheduled>},

    Route{"GET", "/api/v1/keys", DFS_NAMED(list_own_keys),
          "one's own S3 keys and tokens; for administrators, those of any user", "user", nullptr,
          schema_of<OwnKeysView>},
    Route{"POST", "/api/v1/keys", DFS_NAMED(make_own_key),
          "make an S3 key or a token, and get settings for clients", "", schema_of<KeyOrder>,
          schema_of<NewKeyView>, "", "201"},
    Route{"DELETE", "/api/v1/keys/{id}", DFS_NAMED(end_own_key), "end an S3 key or a token", "",
          nullptr, schema_of<LogOutReply>},

    Route{"PUT", "/api/v1/buckets/{bucket}", DFS_NAMED(add_bucket), "create a bucket", "",
          schema_of<NewBucketOrder>, schema_of<BucketDetails>, "", "201"},
    Route{"GET", "/api/v1/buckets/{bucket}", DFS_NAMED(show_bucket), "the settings of a bucket", "",
          nullptr, schema_of<BucketDetails>},
    Route{"PATCH", "/api/v1/buckets/{bucket}", DFS_NAMED(configure_bucket),
          "change its versioning, object lock, encryption or quota", "", schema_of<BucketOrder>,
          schema_of<BucketDetails>},
    Route{"DELETE", "/api/v1/buckets/{bucket}", DFS_NAMED(drop_bucket), "remove an empty bucket",
          "", nullptr, nullptr, "", "204"},
    Route{"POST", "/api/v1/buckets/{bucket}/empty", DFS_NAMED(empty_bucket),
          "delete its next 250 objects and versions for good", "after", nullptr,
          schema_of<EmptiedView>},
    Route{"GET", "/api/v1/buckets/{bucket}/documents{path}", DFS_NAMED(show_bucket_document),
          "its policy, lifecycle, cors or events, as S3 writes them"},
    Route{"PUT", "/api/v1/buckets/{bucket}/documents{path}", DFS_NAMED(store_bucket_document),
          "replace that document by the body", "", nullptr, nullptr, "If-Match", "204 412"},
    Route{"DELETE", "/api/v1/buckets/{bucket}/documents{path}", DFS_NAMED(remove_bucket_document),
          "remove that document", "", nullptr, nullptr, "If-Match", "204 412"},
    Route{"POST", "/api/v1/buckets/{bucket}/preview", DFS_NAMED(preview_lifecycle),
          "what the lifecycle in the body, or the stored one, would delete", "days limit", nullptr,
          schema_of<DueView>},
    Route{"GET", "/api/v1/buckets/{bucket}/versions", DFS_NAMED(list_bucket_versions),
          "a page of its objects, versions and delete markers", "prefix recursive after limit",
          nullptr, schema_of<ObjectsView>},
    Route{"GET", "/api/v1/buckets/{bucket}/version", DFS_NAMED(get_bucket_version),
          "the content of a version", "key version"},
    Route{"POST", "/api/v1/buckets/{bucket}/version", DFS_NAMED(restore_bucket_version),
          "copy a version, so that it is the latest", "key version", nullptr, nullptr, "", "204"},
    Route{"DELETE", "/api/v1/buckets/{bucket}/version", DFS_NAMED(delete_bucket_version),
          "delete a version for good", "key version bypass_governance", nullptr, nullptr, "",
          "204"},

    Route{"GET", "/api/v1/cluster", DFS_NAMED(show_cluster), "the state of the cluster", "",
          nullptr, schema_of<ClusterStatus>},
    Route{"GET", "/api/v1/nodes", DFS_NAMED(list_nodes), "storage nodes", "", nullptr,
          schema_of<NodesView>},
    Route{"POST", "/api/v1/nodes", DFS_NAMED(create_node), "have an agent start a storage node", "",
          schema_of<NodeOrder>, schema_of<CreateNodeReply>},
    Route{"POST", "/api/v1/nodes/{node}/drain", DFS_NAMED(drain_node),
          "have a node hand over all it has", "", nullptr, schema_of<ChangeNodeReply>},
    Route{"POST", "/api/v1/nodes/{node}/undrain", DFS_NAMED(undrain_node),
          "have it keep what it has", "", nullptr, schema_of<ChangeNodeReply>},
    Route{"POST", "/api/v1/nodes/{node}/remove", DFS_NAMED(remove_node),
          "part with an empty node for ever", "", nullptr, schema_of<ChangeNodeReply>},
    Route{"GET", "/api/v1/heads", DFS_NAMED(list_heads), "heads, and who leads", "", nullptr,
          schema_of<HeadList>},
    Route{"GET", "/api/v1/tasks", DFS_NAMED(list_tasks), "work in the background", "", nullptr,
          schema_of<TaskList>},
    Route{"POST", "/api/v1/tasks{path}", DFS_NAMED(control_task),
          "start, pause, resume, abort or limit it", "", schema_of<TaskOrder>,
          schema_of<ControlTaskReply>},
    Route{"GET", "/api/v1/locks", DFS_NAMED(list_locks), "who holds what, and who waits", "after",
          nullptr, schema_of<LockList>},
    Route{"GET", "/api/v1/buckets", DFS_NAMED(show_buckets),
          "a page of the buckets of S3, what they use, and which are public",
          "after own prefix limit", nullptr, schema_of<BucketsView>},
    Route{"GET", "/api/v1/agents", DFS_NAMED(list_agents), "who could start storage nodes", "",
          nullptr, schema_of<AgentList>},
    Route{"GET", "/api/v1/users", DFS_NAMED(list_users),
          "users; of others than oneself for administrators", "after", nullptr,
          schema_of<UserList>},
    Route{"GET", "/api/v1/user-names", DFS_NAMED(name_users), "the names of these users and groups",
          "uids gids", nullptr, schema_of<UserNames>},
    Route{"PUT", "/api/v1/users/{user}", DFS_NAMED(add_user),
          "add a user with a home, or a service user", "", schema_of<UserOrder>,
          schema_of<UserReply>, "", "201"},
    Route{"PATCH", "/api/v1/users/{user}", DFS_NAMED(change_user),
          "change or rename a user, and end their sessions", "", schema_of<UserOrder>,
          schema_of<UserReply>},
    Route{"DELETE", "/api/v1/users/{user}", DFS_NAMED(remove_user),
          "remove a user; their files stay", "", nullptr, schema_of<UserReply>},
    Route{"GET", "/api/v1/groups", DFS_NAMED(list_groups),
          "groups and members; of other groups than one's own for administrators", "after group",
          nullptr, schema_of<GroupList>},
    Route{"PUT", "/api/v1/groups/{group}", DFS_NAMED(add_group), "make a group", "",
          schema_of<NewGroupOrder>, schema_of<GroupReply>, "", "201"},
    Route{"PATCH", "/api/v1/groups/{group}", DFS_NAMED(change_group),
          "rename a group, or change its members", "", schema_of<GroupOrder>,
          schema_of<GroupReply>},
    Route{"DELETE", "/api/v1/groups/{group}", DFS_NAMED(remove_group),
          "remove a group; its files stay", "", nullptr, schema_of<GroupReply>},
    Route{"GET", "/api/v1/policies", DFS_NAMED(list_named_policies),
          "the named policies of S3, without their texts", "after", nullptr, schema_of<PolicyList>},
    Route{"GET", "/api/v1/policies/{policy}", DFS_NAMED(show_named_policy), "one with its text", "",
          nullptr, schema_of<NamedPolicy>},
    Route{"PUT", "/api/v1/policies/{policy}", DFS_NAMED(store_named_policy),
          "make or replace a named policy", "dry_run", schema_of<PolicyOrder>,
          schema_of<PoliciesChanged>},
    Route{"DELETE", "/api/v1/policies/{policy}", DFS_NAMED(remove_named_policy),
          "remove a policy that nobody holds", "", nullptr, schema_of<PoliciesChanged>},
    Route{"GET", "/api/v1/policy-holders", DFS_NAMED(list_policy_holders),
          "who holds named policies", "after", nullptr, schema_of<HolderList>},
    Route{"POST", "/api/v1/policy-holders", DFS_NAMED(change_policy_holder),
          "attach or detach named policies", "", schema_of<ChangeHolder>,
          schema_of<PoliciesChanged>},
    Route{"GET", "/api/v1/users/{user}/policies", DFS_NAMED(show_held_policies),
          "all named policies that count for a user", "", nullptr, schema_of<HeldPolicies>},
    Route{"PUT", "/api/v1/sign-up", DFS_NAMED(set_sign_up), "open or close the sign-up", "",
          schema_of<SignUpOrder>, schema_of<SetSignUpReply>},
    Route{"GET", "/api/v1/quotas", DFS_NAMED(list_quotas),
          "quotas and their use, or those that hold for a path", "path", nullptr,
          schema_of<QuotasView>},
    Route{"PUT", "/api/v1/quotas", DFS_NAMED(set_quota), "set or remove a quota", "",
          schema_of<QuotaOrder>, schema_of<SetQuotaReply>},
    Route{"PATCH", "/api/v1/pools/{pool}", DFS_NAMED(change_pool),
          "change the copies, the disks or the format of a pool", "", schema_of<PoolOrder>,
          schema_of<SetPoolReply>},
    Route{"DELETE", "/api/v1/locks/{lock}", DFS_NAMED(break_lock), "break a lock", "", nullptr,
          schema_of<ReleaseLockReply>},

    Route{"POST", "/api/v1/invitations", DFS_NAMED(make_invitation),
          "invite machines, and get the line that starts them", "", schema_of<InvitationOrder>,
          schema_of<InvitationView>, "", "201"},
    Route{"POST", "/api/v1/nodes/{node}/maintain", DFS_NAMED(maintain_node),
          "ask whether its machine may stop, or begin or end a maintenance", "",
          schema_of<MaintenanceOrder>, schema_of<MaintenanceReply>},
    Route{"GET", "/api/v1/nodes/{node}/disks", DFS_NAMED(list_disks), "the disks of a node", "",
          nullptr, schema_of<DisksView>},
    Route{"POST", "/api/v1/nodes/{node}/disks", DFS_NAMED(control_disk),
          "drain, undrain or remove a disk", "", schema_of<DiskOrder>, schema_of<DisksView>},
    Route{"DELETE", "/api/v1/heads/{head}", DFS_NAMED(remove_head), "remove a head for ever", "",
          nullptr, schema_of<RemoveHeadReply>},
    Route{"GET", "/api/v1/pool-choices", DFS_NAMED(list_pool_choices),
          "the space and the safety of copies and codes on these machines", "disk_class", nullptr,
          schema_of<PoolChoices>},
    Route{"PUT", "/api/v1/pools/{pool}", DFS_NAMED(create_pool), "create a pool", "",
          schema_of<NewPoolOrder>, schema_of<SetPoolReply>, "", "201"},
    Route{"POST", "/api/v1/pools/{pool}/retire", DFS_NAMED(retire_pool),
          "let an empty pool give up its nodes", "", nullptr, schema_of<PoolRetired>},
    Route{"GET", "/api/v1/placement{path}", DFS_NAMED(show_placement),
          "the pool of a directory, and its rule for cold files", "", nullptr,
          schema_of<PlacementView>},
    Route{"PATCH", "/api/v1/placement{path}", DFS_NAMED(change_placement),
          "give a directory a pool, or a rule for cold files", "", schema_of<PlacementOrder>,
          schema_of<PlacementView>},
    Route{"GET", "/api/v1/moves", DFS_NAMED(list_moves),
          "the last moves between pools, and all rules", "", nullptr, schema_of<MoveList>},
    Route{"POST", "/api/v1/user-import", DFS_NAMED(import_users),
          "add users and groups from the CSV file in the body", "dry_run", nullptr,
          schema_of<ImportView>},
    Route{"GET", "/api/v1/settings", DFS_NAMED(show_settings),
          "the settings of the cluster, without secrets", "", nullptr, schema_of<SettingsView>},
    Route{"PATCH", "/api/v1/settings", DFS_NAMED(store_settings), "store or unset settings", "",
          schema_of<SettingsOrder>, schema_of<SettingsTakenView>},
    Route{"GET", "/api/v1/tls", DFS_NAMED(show_tls), "the certificate of each gateway", "", nullptr,
          schema_of<TlsStatus>},
    Route{"POST", "/api/v1/tls", DFS_NAMED(store_tls), "turn TLS on or off, or store a certificate",
          "", schema_of<TlsOrder>, schema_of<SettingsTakenView>},
    Route{"GET", "/api/v1/tls/authority", DFS_NAMED(download_tls_authority),
          "the certificate of the cluster's authority, as PEM"}
        .with(Admission::anybody),
    Route{"POST", "/api/v1/settings/test-log-ins", DFS_NAMED(test_log_ins),
          "try settings of LDAP and OpenID Connect, and store nothing", "",
          schema_of<LogInTrialOrder>, schema_of<LogInsTried>},
    Route{"POST", "/api/v1/cluster/keys", DFS_NAMED(download_cluster_keys),
          "the secret keys of the cluster, as a file"},
    Route{"POST", "/api/v1/cluster/keys/check", DFS_NAMED(check_cluster_keys),
          "check a copy of these keys; then they count as saved", "", schema_of<KeyCopyOrder>,
          schema_of<KeysConfirmed>},
    Route{"POST", "/api/v1/cluster/backup", DFS_NAMED(download_backup),
          "a backup of the heads, as a file"},
    Route{"POST", "/api/v1/vault/kit", DFS_NAMED(download_vault_kit),
          "try a bucket, and get the kit for a vault there, as a file", "",
          schema_of<VaultKitOrder>},
    Route{"PUT", "/api/v1/vault", DFS_NAMED(put_vault), "begin the vault of a kit", "",
          schema_of<VaultOrder>, schema_of<VaultStatus>},
    Route{"POST", "/api/v1/vault/resume", DFS_NAMED(resume_own_vault),
          "write the vault again, as a new timeline", "", nullptr, schema_of<VaultChanged>},
    Route{"DELETE", "/api/v1/vault", DFS_NAMED(delete_vault), "stop writing the vault", "confirmed",
          nullptr, schema_of<VaultChanged>},
    Route{"GET", "/api/v1/vault/files", DFS_NAMED(list_vault_files),
          "what a point of the vault has at a path", "path time_ms timeline index after", nullptr,
          schema_of<PointListView>},
    Route{"POST", "/api/v1/vault/restores", DFS_NAMED(begin_vault_restore),
          "begin to bring a path back from the vault", "", schema_of<RestoreOrder>,
          schema_of<RestoreProgress>},
    Route{"GET", "/api/v1/vault/restores", DFS_NAMED(list_vault_restores),
          "the latest restores, or one with the files that it has missed", "number skipped",
          nullptr, schema_of<VaultRestoreList>},
    Route{"DELETE", "/api/v1/vault/restores/{number}", DFS_NAMED(cancel_vault_restore),
          "end a restore", "", nullptr, schema_of<RestoreProgress>},
    Route{"GET", "/api/v1/trends", DFS_NAMED(show_trends),
          "space, traffic and requests of the last hour, day or month, and when it is full",
          "range", nullptr, schema_of<TrendsView>},
    Route{"GET", "/api/v1/doctor", DFS_NAMED(run_doctor), "check the set-up of the cluster", "",
          nullptr, schema_of<DoctorView>},
    Route{"GET", "/api/v1/audit", DFS_NAMED(show_audit),
          "who logged in, was refused, and changed rights; the newest first",
          "since_ms until_ms user limit", nullptr, schema_of<AuditView>},

    Route{"GET", "/api/v1/health", DFS_NAMED(show_health),
          "the findings and the machines, also without a majority of the heads", "", nullptr,
          schema_of<HealthView>},
    Route{"POST", "/api/v1/health/mute", DFS_NAMED(mute_finding),
          "mute a finding for a time, or end that", "", schema_of<MuteFinding>,
          schema_of<FindingMuted>},
    Route{"GET", "/api/v1/health/files", DFS_NAMED(show_troubled_files),
          "a page of the files that cannot be read, or are lost", "after limit", nullptr,
          schema_of<TroubledFileList>},
    Route{"POST", "/api/v1/health/accept-loss", DFS_NAMED(accept_lost_files),
          "take the lost files out of the health", "", schema_of<AcceptLoss>,
          schema_of<LossAccepted>},
    Route{"POST", "/api/v1/health/test-webhook", DFS_NAMED(test_health_webhook),
          "have the leader call the webhook of the health once", "", nullptr,
          schema_of<WebhookTested>},
    Route{"POST", "/api/v1/fsck", DFS_NAMED(start_fsck),
          "begin to compare the files with what the nodes hold", "", schema_of<FsckOrder>,
          schema_of<FsckView>},
    Route{"GET", "/api/v1/fsck", DFS_NAMED(show_fsck), "the last such check of this gateway", "",
          nullptr, schema_of<FsckView>},
    Route{"DELETE", "/api/v1/fsck", DFS_NAMED(stop_fsck), "stop it", "", nullptr,
          schema_of<FsckView>},
    Route{"GET", "/api/v1/nodes/{node}/scrub", DFS_NAMED(show_scrub),
          "how far a node has checked its bytes", "", nullptr, schema_of<ScrubStatus>},
    Route{"POST", "/api/v1/nodes/{node}/scrub", DFS_NAMED(control_scrub),
          "start or pause that check", "", schema_of<ScrubOrder>, schema_of<ScrubStatus>},
    Route{"GET", "/api/v1/jobs", DFS_NAMED(list_jobs), "the jobs of the leader, also the idle ones",
          "", nullptr, schema_of<JobsView>},
    Route{"GET", "/api/v1/usage/pools", DFS_NAMED(show_pool_usage),
          "what each pool uses, and what still fits", "", nullptr, schema_of<UsageOfPools>},
    Route{"GET", "/api/v1/usage/users", DFS_NAMED(show_user_usage),
          "the sizes of the homes and buckets of a page of users", "after", nullptr,
          schema_of<UsageOfUsers>},

    Route{"GET", "/api/v1/openapi.json", DFS_NAMED(describe_interface), "this description"},
    Route{"GET", "/metrics", DFS_NAMED(show_metrics), "numbers for Prometheus"},
    Route{"GET", "/health/live", DFS_NAMED(show_alive), "whether the gateway runs"},
    Route{"GET", "/health/ready", DFS_NAMED(show_ready), "whether it can serve"},
    Route{"GET", "/health/settled", DFS_NAMED(show_settled),
          "whether this server lacks nothing, so that another one may stop"},
};

#undef DFS_NAMED

// Whether `path` fits `pattern`. Then `match` has what the braces stand for.
bool fits(std::string_view pattern, std::string_view path, Match& match) {
  const size_t open = pattern.find('{');
  if (open == pattern.npos) return pattern == path;
  if (!path.starts_with(pattern.substr(0, open))) return false;
  path.remove_prefix(open);
  pattern.remove_prefix(open);
  if (pattern == "{path}") {
    if (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
    match.path = path.empty() ? "/" : path;
    return match.path.starts_with('/') || path.starts_with("bytes:/");
  }
  if (pattern == "{link}") {
    match.path = path;
    return true;
  }
  match.name = path.substr(0, path.find('/'));
  return !match.name.empty() &&
         fits(pattern.substr(pattern.find('}') + 1), path.substr(match.name.size()), match);
}

}  // namespace

std::span<const Route> routes() {
  return kRoutes;
}

Match find_route(std::string_view method, std::string_view path) {
  Match match;
  // What is said of a file without its content is said by the same flow.
  if (method == "HEAD") method = "GET";
  for (const Route& route : kRoutes) {
    Match found{&route, {}, {}, {}};
    if (!fits(route.path, path, found)) continue;
    if (method == route.method) return found;
    match.allowed += (match.allowed.empty() ? "" : ", ") + std::string(route.method);
  }
  return match;
}

}  // namespace dfs::gateway
