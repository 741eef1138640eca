// Notes in memory that outlives this process. The process may die at any instruction. Its successor
// then finds the notes exactly as they were at the last commit().
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <unordered_map>
#include <vector>

#include "messages/encoding/sparse.h"
#include "messages/envelope.h"

namespace dfs::mount {

enum class NoteKind : uint8_t;  // notes.h
class Notebook;
struct NoteSlot;

// Destroying or replacing it erases the note, with the next commit.
class Note {
 public:
  Note() = default;
  Note(Note&& other) noexcept : book_(other.book_), slot_(std::exchange(other.slot_, nullptr)) {}
  Note& operator=(Note other) noexcept {
    std::swap(book_, other.book_);
    std::swap(slot_, other.slot_);
    return *this;
  }
  ~Note();

  explicit operator bool() const { return slot_ != nullptr; }
  std::string_view text() const;

 private:
  friend class Notebook;
  Note(Notebook& book, NoteSlot& slot) : book_(&book), slot_(&slot) {}

  Notebook* book_ = nullptr;
  NoteSlot* slot_ = nullptr;
};

// A note of the predecessor.
template <class T>
struct Inherited {
  T value;
  Note note;
  Payload bytes = {};
};

// Until open(), it keeps nothing and its notes are empty.
class Notebook {
 public:
  static constexpr size_t kSlabBytes = 5 << 20;
  static constexpr size_t kTextBytesMax = (5 << 18) - 32;  // of a note, and of shared bytes

  Notebook() = default;
  Notebook(const Notebook&) = delete;
  Notebook& operator=(const Notebook&) = delete;

  // `memory` is all zeros, or has an earlier notebook. It must outlive all shared bytes. A notebook
  // that fills it ends the process, as a full heap does.
  void open(std::span<char> memory);
  bool is_open() const { return front_ != nullptr; }

  Note write(NoteKind kind, std::string_view text, Payload bytes = {});
  // `bytes` come from share(). The note holds them without a copy.
  template <Fielded T>
  Note write(const T& value, Payload bytes = {}) {
    return is_open() ? write(T::kKind, sparse_bytes_of(value), std::move(bytes)) : Note();
  }
  Payload share(std::string_view bytes);
  // No committed note has had this number. It is never 0 in an open notebook.
  uint64_t fresh_number() { return is_open() ? ++clock_ : 0; }
  // All changes since the last commit count from now on, together.
  void commit();
  // Gives memory back to the system that was unused since the last call.
  void trim();

  // Each gives the predecessor's notes of one kind, once, in the order of their writing.
  std::vector<Note> inherit(NoteKind kind) { return std::exchange(inherited_[kind], {}); }
  template <Fielded T>
  std::vector<Inherited<T>> inherit() {
    std::vector<Inherited<T>> all;
    for (Note& note : inherit(T::kKind)) {
      Result<T> value = decode<T>(note.text());
      DFS_ASSERT(value.ok());
      Payload bytes = bytes_of(note);
      all.push_back({std::move(*value), std::move(note), std::move(bytes)});
    }
    return all;
  }

 private:
  friend class Note;
  struct Front;
  struct SlabHead;
  struct Slab {
    std::vector<NoteSlot*> free;
    bool was_empty = false;  // since the last trim()
  };
  // The top of a stack of slots. Any thread may be the last owner of shared bytes, and push one.
  using Returned = std::atomic<NoteSlot*>;

  SlabHead& head_of(size_t slab) const;
  NoteSlot& slot_at(size_t slab, size_t number) const;
  NoteSlot& allocate(size_t text_bytes);
  void free(NoteSlot& slot);
  void erase(NoteSlot& slot);
  void collect_returned();
  void load();
  Payload own(NoteSlot& slot) const;
  Payload bytes_of(const Note& note) const;

  Front* front_ = nullptr;
  std::span<char> slabs_memory_;
  uint64_t clock_ = 0;  // each change of a note has its own time
  std::vector<Slab> slabs_;
  std::map<uint32_t, std::set<size_t>> with_room_;  // slabs, by the size of their slots
  std::set<size_t> unused_;
  std::vector<NoteSlot*> erased_;  // since the last commit
  std::unordered_map<const NoteSlot*, Payload> held_;
  const std::shared_ptr<Returned> returned_ = std::make_shared<Returned>();
  std::map<NoteKind, std::vector<Note>> inherited_;  // last: its notes use the above
};

}  // namespace dfs::mount
