#include "actors/monitor/member_relay.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr uint64_t kFetchedOverhead = 512;
// A member stays so long for the client that will ask again.
constexpr Duration kFetchedStays = std::chrono::milliseconds(500);

Error is_being_fetched() {
  return {Code::busy, "the head fetches the bytes from a pack; a newer client is quicker", {}, 2};
}

// Keeps the slices that fit, and cuts the last one. The list keeps one byte at least.
void shorten(SliceList& list, uint64_t bytes_max) {
  for (size_t i = 0; i < list.slices.size(); ++i) {
    SliceView& slice = list.slices[i];
    if (slice.object != 0 && !slice.is_packed()) continue;
    if (slice.range.length <= bytes_max) {
      bytes_max -= slice.range.length;
      continue;
    }
    slice.range.length = bytes_max;
    if (slice.object == 0) slice.bytes.bytes.resize(bytes_max);
    list.until = slice.range.end();
    list.slices.resize(bytes_max == 0 ? i : i + 1);
    return;
  }
}

// The member as if it were a whole file.
SliceList member_as_file(const SliceList& list, const SliceView& slice) {
  SliceList file{.info = {}, .until = UINT64_MAX, .path = list.path};
  file.info.size = slice.member.length;
  file.slices = {{{0, slice.member.length}, slice.object, 0, {}, slice.member}};
  file.routes = list.routes;
  for (const ObjectView& object : list.objects) {
    if (object.layout.object == slice.object) file.objects.push_back(object);
  }
  return file;
}

}  // namespace

Result<void> MemberRelay::put_bytes_in(SliceList& list, uint64_t bytes_max) {
  if (std::ranges::none_of(list.slices, &SliceView::is_packed)) return {};
  shorten(list, bytes_max);
  Result<void> outcome;
  for (SliceView& slice : list.slices) {
    if (!slice.is_packed()) continue;
    const Result<std::string_view> member = bytes_of(list, slice);
    if (member) {
      slice = {slice.range, 0, 0,
               Blob{std::string(member->substr(slice.object_offset, slice.range.length))}};
    } else if (outcome || member.code() != Code::busy) {
      outcome = member.error();  // it goes on, so that all fetches begin now
    }
  }
  std::erase_if(list.objects, [&](const ObjectView& object) {
    return !std::ranges::contains(list.slices, object.layout.object, &SliceView::object);
  });
  return outcome;
}

Result<std::string_view> MemberRelay::bytes_of(const SliceList& list, const SliceView& slice) {
  const Key& key = slice.member.key.bytes;
  const Place place = fetched_.find(key);
  if (place == fetched_.end()) {
    const uint64_t weight = slice.member.length + kFetchedOverhead;
    if (scope_.size() >= kFetchesMax || !make_room(weight)) return is_being_fetched();
    const Place added = fetched_.add(key, {weight, bus_.now()});
    memory_ += weight;
    scope_.spawn(fetch(member_as_file(list, slice), added));
    return is_being_fetched();
  }
  Fetched& member = place->second;
  if (!member.bytes) return is_being_fetched();
  if (!*member.bytes) {
    const Error error = member.bytes->error();
    drop(place);
    return error;
  }
  member.used = bus_.now();
  fetched_.touch(place);
  return std::string_view(**member.bytes);
}

bool MemberRelay::make_room(uint64_t weight) {
  for (auto next = fetched_.oldest(); memory_ + weight > kMemoryMax;) {
    if (next == fetched_.end() || bus_.now() - next->second.used < kFetchedStays) return false;
    const Place old = next++;
    if (old->second.bytes) drop(old);
  }
  return true;
}

void MemberRelay::drop(Place place) {
  memory_ -= place->second.weight;
  fetched_.erase(place);
}

Task<void> MemberRelay::fetch(SliceList member, Place place) {
  Result<std::string> bytes = DFS_AWAIT(store_.read(std::move(member)));
  // The pack may have been rewritten meanwhile. The client then finds the new one when it repeats.
  if (!bytes && bytes.code() != Code::corrupt) bytes.error().code = Code::unavailable;
  place->second.bytes.emplace(std::move(bytes));
}

}  // namespace dfs
