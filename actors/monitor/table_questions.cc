#include "actors/monitor/table_questions.h"

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/buckets/key_events.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/whole_blocks.h"
#include "actors/monitor/history/operations.h"
#include "actors/monitor/mounts/name_changes.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/mounts/past_reads.h"
#include "actors/monitor/mounts/whole_moments.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/whole_rows.h"
#include "actors/replica/event_rows.h"

namespace dfs {

namespace {

Error needs_frame_reader(const std::string& path) {
  return error_at(Code::unsupported,
                  "the file is compressed or has frames, and this client is too old to read it; "
                  "upgrade the client, or use a gateway",
                  path);
}

// Of a file whose slices all have their bytes.
std::string bytes_in(const SliceList& file) {
  std::string content(file.info.size, '\0');
  for (const SliceView& slice : file.slices) {
    content.replace(slice.range.offset, slice.range.length, slice.bytes.bytes);
  }
  return content;
}

// A stale answer about a time would lack the changes of that time that this head has not heard of.
template <class R>
Result<void> check_heard(const Replica& replica, const R& request) {
  const Moment& at = request.at;
  if (!request.stale || at.time_ms == 0 || at.index != 0 || !at.snapshot.empty()) return {};
  if (at.time_ms < replica.logged_ms()) return {};
  const std::optional<Duration> behind = replica.staleness();
  if (behind && at.time_ms < replica.time_ms() - *behind / std::chrono::milliseconds(1)) return {};
  return Error{Code::conflict,
               "this head has not seen the end of that time; leave out --stale, or take the last "
               "moment that it knows, entry:" +
                   std::to_string(replica.applied())};
}

}  // namespace

Result<StatReply> TableQuestions::stat(Rows& rows, const Stat& request, const Requester& who) {
  DFS_CHECK(check_heard(replica_, request));
  WalkedRows now(rows.table(), ways_);
  return answer_whole(now, request.at, request.path, replica_.applied(), who,
                      [&](Rows& then) { return dfs::stat(then, request, who); });
}

Result<ListReply> TableQuestions::list(Rows& rows, const List& request, const Requester& who) {
  DFS_CHECK(check_heard(replica_, request));
  WalkedRows now(rows.table(), ways_);
  return answer_whole(now, request.at, request.path, replica_.applied(), who,
                      [&](Rows& then) { return dfs::list(then, request, who); });
}

Result<ResolvePathReply> TableQuestions::resolve_path(Rows& rows, const ResolvePath& request,
                                                      const Requester& who) {
  return answer_at(rows, request.at, request.path, replica_.applied(),
                   [&](Rows& then) { return dfs::resolve_path(then, request, who); });
}

Result<XattrList> TableQuestions::get_xattrs(Rows& rows, const GetXattrs& request,
                                             const Requester& who) {
  WalkedRows now(rows.table(), ways_);
  return answer_at(now, request.at, request.path, replica_.applied(),
                   [&](Rows& then) { return dfs::get_xattrs(then, request, who); });
}

Result<HistoryList> TableQuestions::history(Rows& rows, const GetHistory& request,
                                            const Requester& who) {
  return answer_at(rows, request.at, request.path, replica_.applied(),
                   [&](Rows& then) { return dfs::history(rows, then, request, who); });
}

Result<OpenFileReply> TableQuestions::open_file(Rows& rows, const OpenFile& request,
                                                const Requester& who) {
  DFS_CHECK(check_heard(replica_, request));
  WalkedRows now(rows.table(), ways_);
  const auto open = [&](Rows& then) { return dfs::open_file(then, cluster_, request, who); };
  Result<OpenFileReply> reply =
      answer_whole(now, request.at, request.path, replica_.applied(), who, open);
  if (!reply) return reply;
  if (!request.frames && reply->seal.has_frames()) return needs_frame_reader(request.path);
  DFS_CHECK(reply->info.sliced ? open_sliced(rows, request, who, *reply)
                               : pool_keys_.unwrap_content(rows, request.path, *reply));
  reply->grant = grants_.make_to_read(reply->layout, who, reply->routes);
  if (!request.codes) DFS_CHECK(show_whole_blocks(cluster_, request.path, *reply));
  return reply;
}

Result<SliceList> TableQuestions::read_slices(Rows& rows, const ReadSlices& request,
                                              const Requester& who) {
  Result<SliceList> slices = slices_for(rows, request, who);
  if (slices && !request.frames && slices->has_frames()) return needs_frame_reader(slices->path);
  if (slices) grant_reading(*slices, who);
  if (slices && !request.packs && !request.locates) DFS_CHECK(relay_.put_bytes_in(*slices));
  if (slices && !request.codes) DFS_CHECK(show_whole_blocks(cluster_, *slices));
  return slices;
}

Result<SmallFileList> TableQuestions::read_small_files(Rows& rows, const ReadSmallFiles& request,
                                                       const Requester& who) {
  DFS_VALUE(SmallFileList list,
            dfs::read_small_files(rows, cluster_, request, who, pool_keys_.unwrapper(rows)));
  for (SliceList& file : list.files) grant_reading(file, who);
  return list;
}

Result<MomentChecked> TableQuestions::check_moment(Rows& rows, const CheckMoment& request,
                                                   const Requester& who) {
  if (replica_.level() < kWholeMomentsLevel) return MomentChecked();
  return dfs::check_moment(rows, request, {replica_.applied(), replica_.time_ms()}, who);
}

Result<PastOpened> TableQuestions::open_past(Rows& rows, const OpenPast& request,
                                             const Requester& who) {
  PastReads past(rows, replica_.applied(), who);
  DFS_VALUE(PastOpened reply, past.open(request, replica_.logged_ms()));
  reply.opened.level = replica_.level();
  return reply;
}

Result<SnapshotsFound> TableQuestions::find_snapshots(Rows& rows, const FindSnapshots& request,
                                                      const Requester& who) {
  return PastReads(rows, replica_.applied(), who).find_snapshots(request);
}

Result<StatReply> TableQuestions::look_up_past(Rows& rows, const LookUpPast& request,
                                               const Requester& who) {
  return PastReads(rows, replica_.applied(), who).look_up(request);
}

Result<ListReply> TableQuestions::list_past(Rows& rows, const ListPast& request,
                                            const Requester& who) {
  return PastReads(rows, replica_.applied(), who).list(request);
}

Result<XattrList> TableQuestions::read_past_xattrs(Rows& rows, const ReadPastXattrs& request,
                                                   const Requester& who) {
  return PastReads(rows, replica_.applied(), who).read_xattrs(request);
}

Result<SliceList> TableQuestions::read_past_slices(Rows& rows, const ReadPastSlices& request,
                                                   const Requester& who) {
  PastReads past(rows, replica_.applied(), who);
  DFS_VALUE(SliceList slices, past.read_slices(request, cluster_, pool_keys_.unwrapper(rows)));
  if (!request.frames && slices.has_frames()) return needs_frame_reader(slices.path);
  grant_reading(slices, who);
  return slices;
}

Result<BucketView> TableQuestions::get_bucket(Rows& rows, const GetBucket& request,
                                              const Requester& who) {
  DFS_VALUE(BucketView view, dfs::get_bucket(rows, request, who));
  view.has_server_key = pool_keys_.has_server_key() && replica_.level() >= kServersLevel;
  return view;
}

Result<KeyView> TableQuestions::open_key(Rows& rows, const OpenKey& request, const Requester& who) {
  WalkedRows now(rows.table(), ways_);
  now.keep_decoded(decoded_);
  const auto open = [&](Rows& then) {
    return dfs::open_key(then, cluster_, request, who, pool_keys_.unwrapper(rows));
  };
  Result<KeyView> view =
      answer_whole(now, {request.at}, request.name.path(), replica_.applied(), who, open);
  if (view && !request.frames && view->content.has_frames())
    return needs_frame_reader(request.name.path());
  if (view) grant_reading(view->content, who);
  if (view && !request.packs) DFS_CHECK(relay_.put_bytes_in(view->content));
  if (view && !request.codes) DFS_CHECK(show_whole_blocks(cluster_, view->content));
  return view;
}

Result<ExpiryPreview> TableQuestions::preview_expiry(Rows& rows, const PreviewExpiry& request,
                                                     const Requester& who) {
  const LifecycleClock now{replica_.steady_ms(lifecycle_day_),
                           lifecycle_day_ / std::chrono::milliseconds(1)};
  return ExpiryPass::preview(rows, request, who, now);
}

Result<SnapshotList> TableQuestions::list_snapshots(Rows& rows, const ListSnapshots& request,
                                                    const Requester& who) {
  return dfs::list_snapshots(rows, request, replica_.applied(), who);
}

Result<ReadEventsReply> TableQuestions::read_events(Rows& rows, const ReadEvents& request,
                                                    const Requester&) {
  return dfs::read_events(rows, replica_.applied(), request);
}

Result<ReadEventsReply> TableQuestions::read_changes(Rows& rows, const ReadChanges& request,
                                                     const Requester& who) {
  return dfs::read_changes(rows, replica_.applied(), request, who);
}

Result<NameChanges> TableQuestions::read_name_changes(Rows& rows, const ReadNameChanges& request,
                                                      const Requester& who) {
  return dfs::read_name_changes(rows, replica_.applied(), request, who);
}

Result<ActivityPage> TableQuestions::read_activity(Rows& rows, const ReadActivity& request,
                                                   const Requester& who) {
  return dfs::read_activity(rows, replica_.applied(), request, who);
}

Result<KeyEventPage> TableQuestions::read_key_events(Rows& rows, const ReadKeyEvents& request,
                                                     const Requester& who) {
  return dfs::read_key_events(rows, {replica_.applied(), replica_.time_ms()}, request, who);
}

Result<FindEntryReply> TableQuestions::find_entry(Rows& rows, const FindEntry& request,
                                                  const Requester&) {
  return dfs::find_entry(rows, replica_.applied(), request);
}

Result<ClusterMap> TableQuestions::get_map(Rows&, const GetMap&, const Requester&) {
  return cluster_.map();
}

Result<SliceList> TableQuestions::slices_for(Rows& rows, const ReadSlices& request,
                                             const Requester& who) {
  DFS_CHECK(check_heard(replica_, request));
  const Unwrap open = pool_keys_.unwrapper(rows);
  if (request.file.in != kRootIno && !request.at.is_now()) {
    // A permit does not tell since when its holder may read. So the rights of then decide.
    Requester reader = who;
    reader.open_ino = 0;
    WholeRows then(rows.table(), request.at, replica_.applied());
    DFS_VALUE(SliceList slices, dfs::read_slices(then, cluster_, request, reader, open));
    DFS_CHECK(then.check_known(slices.path));
    // A program with an open file wants the content that a put has replaced, and no moment.
    if (who.open_ino == 0) DFS_CHECK(then.check_whole(who));
    return slices;
  }
  return answer_whole(
      rows, request.at, request.file.path, replica_.applied(), who,
      [&](Rows& then) { return dfs::read_slices(then, cluster_, request, who, open); });
}

// A small file whose bytes are all on the heads comes with the answer, so every client can read it.
Result<void> TableQuestions::open_sliced(Rows& rows, const OpenFile& request, const Requester& who,
                                         OpenFileReply& reply) {
  InodeInfo& info = reply.info;
  const bool needs_relay = !request.packs && !request.slices;
  const bool has_packs = replica_.level() >= kPacksLevel && (request.packs || needs_relay);
  if (info.size <= (has_packs ? kPackedFileBytesMax : kSmallWriteBytesMax)) {
    const ReadSlices all{
        {kRootIno, request.path}, {}, {0, info.size}, 0, request.stale, request.at, 0,
        request.locates};
    DFS_VALUE(SliceList slices, slices_for(rows, all, who));
    if (!request.frames && slices.has_frames()) return needs_frame_reader(request.path);
    grant_reading(slices, who);
    if (needs_relay) DFS_CHECK(relay_.put_bytes_in(slices, kPackedFileBytesMax));
    const bool is_small = needs_relay || info.size <= kSmallWriteBytesMax;
    if (is_small && slices.objects.empty() && slices.until >= info.size) {
      reply.content.bytes = bytes_in(slices);
      info.sliced = false;
      return {};
    }
    if (!request.codes) DFS_CHECK(show_whole_blocks(cluster_, slices));
    if (request.packs) reply.slices.bytes = encode(slices);
  }
  if (request.slices) return {};
  return error_at(Code::unsupported,
                  "the file was written in parts, and this client reads whole objects only; use a "
                  "newer client",
                  request.path);
}

void TableQuestions::grant_reading(SliceList& slices, const Requester& who) {
  for (ObjectView& object : slices.objects) {
    object.grant = grants_.make_to_read(object.layout, who, slices.routes);
  }
}

}  // namespace dfs
