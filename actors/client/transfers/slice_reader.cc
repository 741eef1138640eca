#include "actors/client/transfers/slice_reader.h"

#include "actors/client/transfers/client_packs.h"
#include "actors/client/transfers/frame_reader.h"
#include "broker/backoff.h"

namespace dfs {

namespace {

constexpr Backoff kSlicePauses(std::chrono::milliseconds(2), std::chrono::seconds(1));
constexpr size_t kRunsAtOnce = 32;
// An object may die between the answer and the read. Only so many failures in a row mean damage.
constexpr uint32_t kDamagedAnswers = 5;
// Reading a whole part pays off for a slice of this size.
constexpr uint64_t kLongSliceBytes = kPartBytes / 4;

// About the memory of a slice. That of an object also stands for its open file in the disk cache.
constexpr uint64_t kSliceWeight = 256;
constexpr uint64_t kObjectWeight = 16 * 1024;

Payload zero_bytes(size_t size) {
  static const Payload all = Payload::of(std::string(kPartBytes, '\0'));
  return all.slice(0, size);
}

// Returns how far into the object the read goes; the offset of `wanted` if none has begun.
Task<uint64_t> begin_next_part(PartCache& parts, std::shared_ptr<RemoteObject> object,
                               FileRange wanted) {
  if (!object->compression().is_set()) {
    const FileRange part = object->part_at(wanted.offset);
    co_return parts.read_ahead(object, part) ? part.end() : wanted.offset;
  }
  FrameReader frames(parts, object, true);
  const FileRange first = FrameReader::first_of(wanted);
  const bool has_begun = DFS_AWAIT(frames.read_ahead(first));
  co_return has_begun ? first.end() : wanted.offset;
}

}  // namespace

SliceRun SliceRun::slice(uint64_t offset, uint64_t size) const {
  return {
      size,       object, object_offset + offset, bytes.empty() ? bytes : bytes.slice(offset, size),
      object_end, member};
}

void SliceReader::forget() {
  known_ = {};
  if (weight_ > 0) memory_.readers.forget(this);
  memory_.slice_bytes -= std::exchange(weight_, 0);
}

void SliceReader::changed(uint64_t version) {
  if (version <= version_) return;
  forget();
  version_ = version;
}

void SliceReader::changed(uint64_t version, const std::vector<FileRange>& ranges) {
  if (version == version_ + 1) version_ = version;
  changed(version);
  for (const FileRange& range : ranges) known_.erase(range);
}

void SliceReader::forget_versions() {
  forget();
  version_ = 0;
}

void SliceReader::learn(uint64_t offset, SliceList list) {
  changed(list.info.version);
  if (list.info.version < version_ || list.until <= offset) return;
  while (memory_.slice_bytes > memory_.slice_bytes_max) memory_.readers.oldest()->first->forget();
  if (weight_ == 0) memory_.readers.add(this);
  std::map<ObjectId, std::shared_ptr<RemoteObject>> objects;
  for (const ObjectView& view : list.objects) {
    objects[view.layout.object] = std::make_shared<RemoteObject>(bench_, options_, list, view);
  }
  uint64_t weight = kSliceWeight + objects.size() * kObjectWeight;
  known_.put(offset, SliceRun{list.until - offset});
  for (SliceView& slice : list.slices) {
    weight += kSliceWeight + slice.bytes.bytes.size();
    const uint64_t length = slice.range.length;
    std::shared_ptr<const PackMember> member;
    if (slice.is_packed()) member = std::make_shared<PackMember>(std::move(slice.member));
    known_.put(slice.range.offset, {length, objects[slice.object], slice.object_offset,
                                    Payload::of(std::move(slice.bytes.bytes)),
                                    slice.object_offset + length, std::move(member)});
  }
  weight_ += weight;
  memory_.slice_bytes += weight;
}

Task<Result<std::vector<SliceRun>>> SliceReader::runs(FileRange range) {
  while (true) {
    std::vector<SliceRun> found;
    uint64_t next = range.offset;
    known_.visit(range, [&](uint64_t offset, SliceRun run) {
      if (offset != next) return false;
      next += run.length;
      found.push_back(std::move(run));
      return found.size() < kRunsAtOnce;
    });
    if (!found.empty()) co_return found;
    DFS_AWAIT_VALUE(SliceList list, ask_(range));
    if (list.until <= range.offset) co_return Error{Code::malformed, "the heads told no slice"};
    learn(range.offset, std::move(list));
  }
}

// A reader that asks for certain copies, or pins what it reads, must fetch for itself.
MemberRead SliceReader::read_member(const SliceRun& run, bool in_order) {
  const FileRange wanted{run.object_offset, run.length};
  const bool is_special =
      options_.from != 0 || options_.copy != 0 || options_.cache == CacheUse::pin;
  if (is_special || bench_.packs == nullptr) {
    return {bench_.bus, memory_.parts, run.object, *run.member, wanted, false};
  }
  return bench_.packs->read(run.object, *run.member, wanted, in_order);
}

Task<Result<std::vector<Payload>>> SliceReader::fetch(std::vector<SliceRun> runs, bool in_order) {
  struct Awaited {
    size_t piece;
    FileRange range;
    std::shared_ptr<PartCache::Fetch> fetch;
  };
  std::vector<Payload> pieces;
  std::vector<Awaited> awaited;
  struct AwaitedMember {
    size_t piece;
    MemberRead read;
  };
  std::vector<AwaitedMember> members;
  struct AwaitedFrames {
    size_t piece;
    FileRange range;
    FrameReader reader;
  };
  std::vector<AwaitedFrames> compressed;
  for (SliceRun& run : runs) {
    if (run.member != nullptr) {
      members.push_back({pieces.size(), read_member(run, in_order)});
      pieces.emplace_back();
      continue;
    }
    while (run.length > 0) {
      uint64_t length = std::min<uint64_t>(run.length, kPartBytes);
      if (run.object != nullptr && run.object->compression().is_set()) {
        const FileRange range = FrameReader::first_of({run.object_offset, length});
        const bool goes_on = in_order && (run.object_end - range.offset >= kLongSliceBytes ||
                                          run.object_end == run.object->compression().plain_bytes);
        compressed.push_back({pieces.size(), range, {memory_.parts, run.object, goes_on}});
        length = range.length;
      } else if (run.object != nullptr) {
        const FileRange part = run.object->part_at(run.object_offset);
        length = std::min(length, part.end() - run.object_offset);
        const FileRange range{run.object_offset, length};
        const bool goes_on = in_order && run.object_end >= part.end();
        awaited.push_back({pieces.size(), range, memory_.parts.fetch(run.object, range, goes_on)});
        if (goes_on && range.end() == part.end()) memory_.parts.passed(awaited.back().fetch);
      }
      pieces.push_back(run.bytes.empty() ? zero_bytes(length) : run.bytes.slice(0, length));
      run = run.slice(length, run.length - length);
    }
  }
  for (const Awaited& each : awaited) {
    while (!each.fetch->outcome) DFS_AWAIT(each.fetch->done.wait());
    const Result<Payload>& bytes = *each.fetch->outcome;
    if (!bytes) co_return bytes.error();
    pieces[each.piece] =
        bytes->slice(each.range.offset - each.fetch->range.offset, each.range.length);
  }
  for (AwaitedFrames& each : compressed) {
    DFS_AWAIT_VALUE(pieces[each.piece], each.reader.read(each.range));
  }
  for (AwaitedMember& each : members) {
    DFS_AWAIT_VALUE(pieces[each.piece], each.read.content());
  }
  co_return pieces;
}

Task<Result<std::vector<Payload>>> SliceReader::read(FileRange range, bool in_order) {
  std::vector<Payload> all;
  Backoff backoff = kSlicePauses;
  Instant progressed = bench_.bus.now();
  uint32_t damaged = 0;
  while (range.length > 0) {
    DFS_AWAIT_VALUE(std::vector<SliceRun> next, runs(range));
    Result<std::vector<Payload>> pieces = DFS_AWAIT(fetch(std::move(next), in_order));
    if (!pieces) {
      damaged = pieces.code() == Code::corrupt ? damaged + 1 : 0;
      const bool late = bench_.bus.now() - progressed >= options_.deadline;
      if (late || damaged == kDamagedAnswers || pieces.code() >= Code::local_io) co_return pieces;
      forget();
      DFS_AWAIT(sleep(bench_.bus, backoff.next()));
      continue;
    }
    for (Payload& piece : *pieces) {
      range = {range.offset + piece.size(), range.length - piece.size()};
      all.push_back(std::move(piece));
    }
    progressed = bench_.bus.now();
    damaged = 0;
  }
  co_return all;
}

Task<uint64_t> SliceReader::read_ahead(FileRange range) {
  uint64_t offset = range.offset;
  while (offset < range.end()) {
    const auto next = DFS_AWAIT(runs({offset, range.end() - offset}));
    if (!next) break;  // the read itself reports it
    for (const SliceRun& run : *next) {
      const bool pays =
          run.object && !run.member && run.object_end - run.object_offset >= kLongSliceBytes;
      for (uint64_t at = run.object_offset; pays && at < run.object_offset + run.length;) {
        const FileRange rest{at, run.object_offset + run.length - at};
        const uint64_t end = DFS_AWAIT(begin_next_part(memory_.parts, run.object, rest));
        if (end == at) co_return offset + at - run.object_offset;
        at = end;
      }
      offset += run.length;
    }
  }
  co_return offset;
}

}  // namespace dfs
