// The memory has a Front, a table of SlabHeads, and the slabs. A slab has slots of one size.
#include "actors/mount/kept/notebook.h"

#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstring>

namespace dfs::mount {

struct Notebook::Front {
  uint64_t committed;  // the time of the last commit
  uint64_t slabs;
};

struct Notebook::SlabHead {
  uint32_t slot_bytes;
  uint32_t slots;  // that were ever used
};

// Its text follows it.
struct NoteSlot {
  uint64_t written;  // 0: it has no note, but it may have shared bytes
  uint64_t erased;   // 0: not yet
  union {
    uint64_t bytes_at;  // the shared bytes of the note, counted from the first slab
    NoteSlot* below;    // in the stack of returned slots
  };
  uint32_t bytes;
  uint32_t text_bytes : 24;
  uint32_t kind : 8;

  char* text() { return reinterpret_cast<char*>(this + 1); }
};

namespace {

constexpr size_t kTableBytes = 1 << 20;
constexpr size_t kSlotBytesMin = 64;

// The successor sees the stores of a dead process in their order. Only the compiler could change
// it.
template <class T>
void store_in_order(T& place, T value) {
  std::atomic_signal_fence(std::memory_order_seq_cst);
  *static_cast<volatile T*>(&place) = value;
  std::atomic_signal_fence(std::memory_order_seq_cst);
}

// Each doubling has four sizes.
uint32_t slot_bytes_for(size_t text_bytes) {
  const size_t wanted = std::max(kSlotBytesMin, sizeof(NoteSlot) + text_bytes);
  const size_t step = std::bit_floor(wanted) / 4;
  return static_cast<uint32_t>((wanted + step - 1) / step * step);
}

}  // namespace

Note::~Note() {
  if (slot_ != nullptr) book_->erase(*slot_);
}

std::string_view Note::text() const {
  return {slot_->text(), slot_->text_bytes};
}

Notebook::SlabHead& Notebook::head_of(size_t slab) const {
  return reinterpret_cast<SlabHead*>(front_ + 1)[slab];
}

NoteSlot& Notebook::slot_at(size_t slab, size_t number) const {
  char* const start = &slabs_memory_[slab * kSlabBytes + number * head_of(slab).slot_bytes];
  return *reinterpret_cast<NoteSlot*>(start);
}

void Notebook::open(std::span<char> memory) {
  constexpr size_t kSlabsMax = (kTableBytes - sizeof(Front)) / sizeof(SlabHead);
  front_ = reinterpret_cast<Front*>(memory.data());
  slabs_memory_ =
      memory.subspan(kTableBytes, std::min(memory.size() - kTableBytes, kSlabsMax * kSlabBytes));
  load();
}

// It undoes the changes after the last commit. A death in the middle of that does no harm.
void Notebook::load() {
  clock_ = front_->committed;
  slabs_.resize(front_->slabs);
  std::vector<NoteSlot*> notes;
  std::vector<NoteSlot*> others;
  for (size_t slab = 0; slab < slabs_.size(); ++slab) {
    const SlabHead& head = head_of(slab);
    if (head.slots == 0) {
      unused_.insert(slab);
    } else if (head.slots < kSlabBytes / head.slot_bytes) {
      with_room_[head.slot_bytes].insert(slab);
    }
    for (size_t number = 0; number < head.slots; ++number) {
      NoteSlot& slot = slot_at(slab, number);
      if (slot.erased > clock_) slot.erased = 0;
      if (slot.written > clock_ || slot.erased != 0) slot.written = 0;
      (slot.written != 0 ? notes : others).push_back(&slot);
    }
  }
  std::ranges::sort(notes, {}, &NoteSlot::written);
  std::unordered_map<NoteSlot*, Payload> shared;
  for (NoteSlot* const slot : notes) {
    inherited_[static_cast<NoteKind>(slot->kind)].push_back(Note(*this, *slot));
    if (slot->bytes == 0) continue;
    const size_t slab = slot->bytes_at / kSlabBytes;
    NoteSlot& home = slot_at(slab, slot->bytes_at % kSlabBytes / head_of(slab).slot_bytes);
    if (!shared.contains(&home)) shared.emplace(&home, own(home));
    const auto offset = static_cast<size_t>(&slabs_memory_[slot->bytes_at] - home.text());
    held_[slot] = shared.at(&home).slice(offset, slot->bytes);
  }
  for (NoteSlot* const slot : others) {
    if (!shared.contains(slot)) free(*slot);
  }
}

NoteSlot& Notebook::allocate(size_t text_bytes) {
  DFS_ASSERT(text_bytes <= kTextBytesMax);
  const uint32_t slot_bytes = slot_bytes_for(text_bytes);
  std::set<size_t>& with_room = with_room_[slot_bytes];
  if (with_room.empty()) {
    if (unused_.empty()) {
      DFS_ASSERT((slabs_.size() + 1) * kSlabBytes <= slabs_memory_.size());
      unused_.insert(slabs_.size());
      slabs_.emplace_back();
      store_in_order<uint64_t>(front_->slabs, slabs_.size());
    }
    head_of(*unused_.begin()).slot_bytes = slot_bytes;
    with_room.insert(unused_.extract(unused_.begin()));
  }
  const size_t index = *with_room.begin();
  Slab& slab = slabs_[index];
  SlabHead& head = head_of(index);
  NoteSlot& slot = slab.free.empty() ? slot_at(index, head.slots) : *slab.free.back();
  store_in_order<uint64_t>(slot.written, 0);
  if (slab.free.empty()) {
    store_in_order(head.slots, head.slots + 1);
  } else {
    slab.free.pop_back();
  }
  slab.was_empty = false;
  if (slab.free.empty() && head.slots == kSlabBytes / slot_bytes) with_room.erase(index);
  slot.erased = 0;
  slot.bytes = 0;
  slot.text_bytes = text_bytes & 0xffffff;
  return slot;
}

void Notebook::free(NoteSlot& slot) {
  const auto offset = static_cast<size_t>(reinterpret_cast<char*>(&slot) - slabs_memory_.data());
  const size_t index = offset / kSlabBytes;
  if (slot.bytes != 0) held_.erase(&slot);
  if (slabs_[index].free.empty()) with_room_[head_of(index).slot_bytes].insert(index);
  slabs_[index].free.push_back(&slot);
}

Note Notebook::write(NoteKind kind, std::string_view text, Payload bytes) {
  if (!is_open()) return {};
  NoteSlot& slot = allocate(text.size());
  std::ranges::copy(text, slot.text());
  slot.kind = static_cast<uint8_t>(kind);
  if (bytes.size() > 0) {
    slot.bytes_at = static_cast<uint64_t>(bytes.view().data() - slabs_memory_.data());
    DFS_ASSERT(slot.bytes_at < slabs_memory_.size());
    slot.bytes = static_cast<uint32_t>(bytes.size());
    held_[&slot] = std::move(bytes);
  }
  store_in_order(slot.written, ++clock_);
  return {*this, slot};
}

void Notebook::erase(NoteSlot& slot) {
  store_in_order(slot.erased, ++clock_);
  erased_.push_back(&slot);
}

void Notebook::commit() {
  if (!is_open()) return;
  store_in_order(front_->committed, clock_);
  for (NoteSlot* const slot : erased_) free(*slot);
  erased_.clear();
}

Payload Notebook::own(NoteSlot& slot) const {
  const auto give_back = [returned = returned_](NoteSlot* its) {
    NoteSlot* top = returned->load();
    do {
      its->below = top;
    } while (!returned->compare_exchange_weak(top, its));
  };
  return {std::shared_ptr<NoteSlot>(&slot, give_back),
          reinterpret_cast<const uint8_t*>(slot.text()), slot.text_bytes};
}

void Notebook::collect_returned() {
  for (NoteSlot* slot = returned_->exchange(nullptr); slot != nullptr; slot = slot->below) {
    free(*slot);
  }
}

Payload Notebook::share(std::string_view bytes) {
  collect_returned();
  NoteSlot& slot = allocate(bytes.size());
  std::ranges::copy(bytes, slot.text());
  return own(slot);
}

Payload Notebook::bytes_of(const Note& note) const {
  const auto found = held_.find(note.slot_);
  return found == held_.end() ? Payload() : found->second;
}

void Notebook::trim() {
  commit();
  collect_returned();
  for (size_t index = 0; index < slabs_.size(); ++index) {
    Slab& slab = slabs_[index];
    SlabHead& head = head_of(index);
    const bool is_empty = head.slots > 0 && slab.free.size() == head.slots;
    if (!std::exchange(slab.was_empty, is_empty) || !is_empty) continue;
    store_in_order<uint32_t>(head.slots, 0);
    with_room_[head.slot_bytes].erase(index);
    unused_.insert(index);
    slab = {};
    ::madvise(&slabs_memory_[index * kSlabBytes], kSlabBytes, MADV_REMOVE);
  }
}

}  // namespace dfs::mount
