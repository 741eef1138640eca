#include "messages/doors/slices.h"

#include <algorithm>
#include <numeric>

#include "messages/blocks.h"

namespace dfs {

namespace {

const char* bad_range(const FileRange& range) {
  const bool fits = range.offset <= kFileBytesMax && range.length <= kFileBytesMax - range.offset;
  return fits ? nullptr : "a range ends above 1 PiB";
}

const char* bad_object(const ObjectView& object) {
  const Seal& seal = object.seal;
  if (seal.cipher > Cipher::chacha20_poly1305) return "the cipher is not known; use a newer client";
  if (seal.cipher != Cipher::none && seal.key.bytes.size() != kKeyBytes) return "the key is no key";
  if (seal.compression.is_set() && seal.stored_size(0) != object.size)
    return "the compression is of another size";
  return first_reason({seal.compression.invalid(), object.layout.invalid()});
}

bool lies_within(const FileRange& range, uint64_t size) {
  return range.offset <= size && range.length <= size - range.offset;
}

const char* bad_member(const SliceView& slice, const ObjectView& pack) {
  const PackMember& member = slice.member;
  if (member.key.bytes.size() != kKeyBytes) return "the key of a member is no key";
  if (!are_frames_of(member.length, member.frames)) return "the frames do not fit their member";
  const bool fits = member.length <= kMemberBytesMax && lies_within(member.stored(), pack.size) &&
                    lies_within({slice.object_offset, slice.range.length}, member.length);
  return fits ? nullptr : "a slice ends behind its member, or a member behind its pack";
}

const char* bad_slice(const SliceView& slice, const std::vector<ObjectView>& objects) {
  if (slice.object == 0) {
    return slice.bytes.bytes.size() == slice.range.length ? nullptr : "a slice lacks its bytes";
  }
  const auto object = std::find_if(objects.begin(), objects.end(), [&](const ObjectView& each) {
    return each.layout.object == slice.object;
  });
  if (object == objects.end()) return "a slice names an object that is not described";
  if (slice.is_packed()) return bad_member(slice, *object);
  const uint64_t size = object->seal.content_size(object->size);
  const bool fits = lies_within({slice.object_offset, slice.range.length}, size);
  return fits ? nullptr : "a slice ends behind its object";
}

const char* bad_bytes(const CommitWrites& request) {
  const size_t content = request.content.bytes.size();
  if (!request.has_bytes()) {
    return content == 0 && request.objects.empty() ? nullptr : "this edit takes no bytes";
  }
  if (request.is_packed()) {
    return request.bytes() <= kMemberBytesMax ? nullptr : "a member of a pack is over 1 MiB";
  }
  if (request.objects.empty()) {
    if (request.bytes() > kSmallWriteBytesMax) return "the content is over 64 KiB";
    const size_t wrap = request.content_wrapped ? kWrapBytes : 0;
    return content == request.bytes() + wrap ? nullptr : "the content does not fill the ranges";
  }
  if (request.objects.size() > 1 || content != 0) return "more than one object or content";
  const StoredObject& object = request.objects.front();
  if (object.layout.object == 0) return "object is 0";
  if (!object.seal.fits(request.bytes())) return "the compression is of another size";
  return first_reason({object.layout.invalid(), object.seal.invalid()});
}

}  // namespace

uint64_t hinted_offset(const std::vector<FileRange>& ranges, uint64_t file_size) {
  if (ranges.size() > 1) return FileHint::kScattered;
  return ranges[0].offset == 0 && ranges[0].length >= file_size ? FileHint::kWhole
                                                                : ranges[0].offset;
}

bool are_frames_of(uint64_t length, const MemberFrames& frames) {
  for (const uint32_t stored : frames) {
    const uint64_t content = std::min(length, kFrameBytes);
    if (stored == 0 || stored > content) return false;
    length -= content;
  }
  return frames.empty() || (length == 0 && frames.size() <= kMemberBytesMax / kFrameBytes);
}

uint64_t bytes_in_pack(uint64_t length, const MemberFrames& frames) {
  if (frames.empty()) return length + kTagBytes;
  return sealed_bytes(std::accumulate(frames.begin(), frames.end(), uint64_t{0}),
                      kSealedFrameBytes);
}

uint64_t saved_by_frames(uint64_t length, const MemberFrames& frames) {
  return frames.empty() ? 0 : length - std::accumulate(frames.begin(), frames.end(), uint64_t{0});
}

bool SliceList::has_coded_objects() const {
  return std::ranges::any_of(objects,
                             [](const ObjectView& view) { return view.layout.code.is_set(); });
}

bool SliceList::has_frames() const {
  return std::ranges::any_of(objects, &Seal::has_frames, &ObjectView::seal) ||
         std::ranges::any_of(slices,
                             [](const SliceView& each) { return !each.member.frames.empty(); });
}

const char* SliceList::invalid() const {
  for (const ObjectView& object : objects) {
    if (const char* why = bad_object(object)) return why;
  }
  uint64_t end = 0;
  for (const SliceView& slice : slices) {
    if (const char* why = first_reason({bad_range(slice.range), bad_slice(slice, objects)})) {
      return why;
    }
    if (slice.range.offset < end) return "the slices are not in order";
    end = slice.range.end();
  }
  return end > until ? "a slice ends behind the list" : nullptr;
}

const char* ReadSlices::invalid() const {
  const bool inode_after_entry = file.path == "/" && at == Moment{at.index};
  if (!at.is_now() && file.in != kRootIno && !inode_after_entry) {
    return "a path of the past must begin at the root";
  }
  return first_reason({file.invalid(), as.invalid(), bad_range(range)});
}

uint64_t CommitWrites::bytes() const {
  uint64_t sum = 0;
  for (const FileRange& range : ranges) sum += range.length;
  return sum;
}

const char* CommitWrites::invalid() const {
  if (edit < Edit::write || edit > Edit::copy) return "the edit is not known";
  if (ranges.empty() || ranges.size() > kWritesMax) return "there are no ranges or more than 512";
  const bool takes_several = edit == Edit::write || edit == Edit::rewrite;
  if (ranges.size() > 1 && !takes_several) return "this edit takes one range";
  if (edit == Edit::rewrite && version == UINT64_MAX) return "a rewrite names no version";
  uint64_t end = 0;
  for (const FileRange& range : ranges) {
    if (const char* why = bad_range(range)) return why;
    if (range.length == 0 && has_bytes()) return "a range is empty";
    if (range.offset < end) return "the ranges are not in order";
    end = range.end();
  }
  return first_reason({file.invalid(), as.invalid(), under.invalid(), bad_bytes(*this)});
}

}  // namespace dfs
