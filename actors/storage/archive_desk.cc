#include "actors/storage/archive_desk.h"

#include "messages/crypto/hashes.h"

namespace dfs::storage {

namespace {

constexpr size_t kJobsMax = 16;
constexpr Duration kReportPause = std::chrono::milliseconds(500);
constexpr Duration kHeadsSilent = std::chrono::seconds(2);
constexpr Duration kSavePause = std::chrono::seconds(2);

struct ShownSecret {
  Blob secret;
  DFS_FIELDS(secret)
};

template <class Outcome, class Work>
Task<Result<Outcome>> on_shelf(Bus& bus, Disk& disk, std::vector<std::string> directories,
                               Work work) {
  const auto outcome = std::make_shared<std::optional<Result<Outcome>>>();
  const auto job = [outcome, &disk, directories, work] {
    const Result<ArchiveShelf> shelf = ArchiveShelf::in(disk, directories);
    outcome->emplace(shelf ? work(*shelf) : Result<Outcome>(shelf.error()));
  };
  DFS_AWAIT_OK(run(bus, job));
  co_return std::move(**outcome);
}

}  // namespace

ArchiveDesk::ArchiveDesk(Bus& bus, Calls& calls, Disk& disk, Membership& membership,
                         Directories directories, std::string key, std::string secret)
    : bus_(bus),
      calls_(calls),
      disk_(disk),
      membership_(membership),
      directories_(std::move(directories)),
      key_(std::move(key)),
      secret_(std::move(secret)) {}

void ArchiveDesk::begin() {
  scope_.spawn(run_jobs());
}

Task<void> ArchiveDesk::recall() {
  using Memory = std::pair<HeadsMark, bool>;
  const auto read = [](const ArchiveShelf& shelf) -> Result<Memory> {
    DFS_VALUE(const ArchiveFiles page, shelf.list(""));
    DFS_VALUE(HeadsMark mark, shelf.load_mark());
    return Memory{std::move(mark), !page.files.empty()};
  };
  if (!membership_.identity().cluster.empty()) {
    const Result<Memory> memory = DFS_AWAIT(on_shelf<Memory>(bus_, disk_, directories_(), read));
    if (memory) {
      std::tie(mark_, has_archive_) = *memory;
    } else {
      bus_.log(Level::warn, "the mark of the heads is lost", {{"why", memory.error().text}});
    }
  }
  saved_ = mark_;
  calls_.know_incarnation(mark_.incarnation);
  guard_.begin(bus_.now());
  recalled_ = true;
}

// One job after the other, so the requests of a former leader cannot overtake those of the next.
Task<void> ArchiveDesk::run_jobs() {
  DFS_AWAIT(recall());
  scope_.spawn(keep_watch());
  while (true) {
    const bool is_news = mark_.incarnation != saved_.incarnation || mark_.reign != saved_.reign;
    const bool is_due = mark_.index != saved_.index && bus_.now() - saved_at_ >= kSavePause;
    if (is_news || is_due) DFS_AWAIT(save_mark());
    while (!removals_.empty()) DFS_AWAIT(move_shelf());
    if (jobs_.empty()) {
      DFS_AWAIT(work_.wait());
      continue;
    }
    const Job job = std::move(jobs_.front());
    jobs_.pop_front();
    Result<Envelope> answer = DFS_AWAIT(use_shelf(job));
    if (job.reset && answer) {
      mark_ = saved_ = *job.reset;
      has_archive_ = false;
      guard_.release();
      membership_.join_again("this node has left the timeline of a head from the past", false);
    }
    if (job.origin.header.request == 0) continue;
    (void)bus_.reply(answer ? std::move(*answer) : reply_to(job.origin, answer.error()));
  }
}

void ArchiveDesk::vacate(std::string from, std::string to, std::function<void(Result<void>)> done) {
  removals_.push_back({std::move(from), std::move(to), std::move(done)});
  work_.notify();
}

Task<void> ArchiveDesk::move_shelf() {
  const Removal removal = std::move(removals_.front());
  removals_.pop_front();
  const auto outcome = std::make_shared<Result<void>>();
  const auto move = [outcome, &disk = disk_, directories = directories_(), from = removal.from,
                     to = removal.to] {
    *outcome = ArchiveShelf::vacate(disk, directories, from, to);
  };
  const Result<void> ran = DFS_AWAIT(run(bus_, move));
  removal.done(ran ? *outcome : ran);
}

Task<void> ArchiveDesk::save_mark() {
  saved_ = mark_;
  saved_at_ = bus_.now();
  const auto save = [mark = mark_](const ArchiveShelf& shelf) { return shelf.save_mark(mark); };
  const Result<void> saved = DFS_AWAIT(on_shelf<void>(bus_, disk_, directories_(), save));
  if (!saved) bus_.log(Level::debug, "mark not saved", {{"why", saved.error().text}});
}

Task<Result<Envelope>> ArchiveDesk::use_shelf(Job job) {
  if (job.writer) {
    if (!accept(*job.writer)) {
      co_return Error{Code::fenced, "this node knows a leader that came further than this one"};
    }
    if (mark_.reign != saved_.reign) DFS_AWAIT(save_mark());
    has_archive_ = has_archive_ || job.origin.header.type == Type::WriteArchive;
  }
  const auto work = [job](const ArchiveShelf& shelf) { return job.work(shelf, job.origin); };
  co_return DFS_AWAIT(on_shelf<Envelope>(bus_, disk_, directories_(), work));
}

void ArchiveDesk::queue(const Envelope& envelope, Work work, std::optional<HeadsMark> writer) {
  if (jobs_.size() >= kJobsMax) {
    const Error busy{Code::busy, "many requests wait for the archive of this node", {}, 100};
    (void)bus_.reply(reply_to(envelope, busy));
    return;
  }
  jobs_.push_back({origin_of(envelope), std::move(work), std::move(writer)});
  work_.notify();
}

void ArchiveDesk::leave_timeline(const Envelope& envelope, ObjectId foreign_below) {
  if (std::ranges::any_of(jobs_, [](const Job& job) { return job.reset.has_value(); })) return;
  HeadsMark fresh{mark_.cluster, mark_.incarnation};
  fresh.foreign_below = std::max(mark_.foreign_below, foreign_below);
  const auto reset = [fresh](const ArchiveShelf& shelf,
                             const Envelope& origin) -> Result<Envelope> {
    for (bool more = true; more;) {
      DFS_VALUE(const ArchiveFiles page, shelf.list(""));
      for (const ArchiveFile& file : page.files) DFS_CHECK(shelf.drop({file.name}));
      more = page.more;
    }
    DFS_CHECK(shelf.save_mark(fresh));
    return reply_to(origin, RescueNoted());
  };
  jobs_.push_back({origin_of(envelope), reset, {}, fresh});
  work_.notify();
}

void ArchiveDesk::on(const Envelope& envelope, const ListArchive& request) {
  queue(envelope, [request](const ArchiveShelf& shelf, const Envelope& origin) -> Result<Envelope> {
    DFS_VALUE(const ArchiveFiles page, shelf.list(request.after));
    return reply_to(origin, page);
  });
}

void ArchiveDesk::on(const Envelope& envelope, const ReadArchive& request) {
  queue(envelope, [request](const ArchiveShelf& shelf, const Envelope& origin) -> Result<Envelope> {
    DFS_VALUE(std::string bytes, shelf.read(request));
    return reply_to(origin, ArchiveBytes(), Payload::of(std::move(bytes)));
  });
}

void ArchiveDesk::on(const Envelope& envelope, const WriteArchive& request) {
  const auto write = [request, bytes = envelope.payload](
                         const ArchiveShelf& shelf, const Envelope& origin) -> Result<Envelope> {
    DFS_CHECK(shelf.write(request, bytes.view()));
    return reply_to(origin, ArchiveChanged());
  };
  queue(envelope, write, request.writer);
}

void ArchiveDesk::on(const Envelope& envelope, const DropArchive& request) {
  const auto drop = [request](const ArchiveShelf& shelf,
                              const Envelope& origin) -> Result<Envelope> {
    DFS_CHECK(shelf.drop(request.names));
    return reply_to(origin, ArchiveChanged());
  };
  queue(envelope, drop, request.writer);
}

bool ArchiveDesk::shows_secret(const Envelope& request) const {
  const Type type = request.header.type;
  if (type != Type::ListArchive && type != Type::ReadArchive) return false;
  const Result<ShownSecret> shown = decode<ShownSecret>(request.body);
  return shown && same_secret(shown->secret.bytes, secret_);
}

bool ArchiveDesk::accept(const HeadsMark& mark) {
  if (mark.cluster != membership_.identity().cluster || !guard_.admits(mark, mark_, bus_.now()))
    return false;
  if (!mark.may_follow(mark_)) {
    // The only voter has gone further on its own, and is gone without a word.
    if (mark.has_outgrown(mark_)) leave_timeline({}, 0);
    return false;
  }
  const ObjectId foreign_below = mark_.foreign_below;
  const bool is_new = mark.reign != mark_.reign || mark.incarnation != mark_.incarnation;
  if (is_new || mark.index > mark_.index) mark_ = mark;
  mark_.asks = false;
  mark_.foreign_below = foreign_below;
  calls_.know_incarnation(mark_.incarnation);
  if (is_new || mark.asks) report();
  return true;
}

void ArchiveDesk::observe(const Envelope& envelope) {
  const Result<HeadsMark> mark = reply_as<HeadsMark>(envelope);
  if (!mark || !recalled_) return;
  if (!accept(*mark)) return mark->lost ? void() : report();
  heard_ = bus_.now();
  work_.notify();
}

Task<void> ArchiveDesk::keep_watch() {
  // The brokers refuse the subscription of a node that has not joined yet.
  while (membership_.identity().node == 0) DFS_AWAIT(sleep(bus_, kReportPause));
  bus_.subscribe(kHeadsMarkTopic);
  while (true) {
    if (!heard_ || bus_.now() - *heard_ > kHeadsSilent) report();
    work_.notify();
    DFS_AWAIT(sleep(bus_, kReportPause));
  }
}

// The broker of a restoring head does not know this node's key, so the report claims no number.
void ArchiveDesk::report() {
  const Identity& identity = membership_.identity();
  if (identity.cluster.empty()) return;
  const NodeReport told{identity.cluster, identity.uuid, identity.node,
                        bus_.endpoint(),  key_,          mark_,
                        has_archive_,     {secret_}};
  Envelope envelope = envelope_of(told, "monitor");
  envelope.header.from = "storage";
  for (const Link& broker : bus_.brokers()) (void)bus_.send(broker, envelope);
}

}  // namespace dfs::storage
