// The place for the value of a Result or of a flow. It is the small part of std::optional that they
// need. Each unit has hundreds of these types, and std::optional is slow to compile.
#pragma once

#include <new>
#include <type_traits>
#include <utility>

namespace dfs::detail {

template <class T>
class Slot {
 public:
  Slot() noexcept {}
  explicit Slot(T&& value) : value_(std::move(value)), is_full_(true) {}
  Slot(const Slot& other) requires std::is_copy_constructible_v<T> {
    if (other.is_full_) fill(other.value_);
  }
  Slot(Slot&& other) noexcept {
    if (other.is_full_) fill(std::move(other.value_));
  }
  Slot& operator=(const Slot& other) requires std::is_copy_constructible_v<T> {
    return *this = Slot(other);
  }
  Slot& operator=(Slot&& other) noexcept {
    if (!other.is_full_) {
      clear();
    } else if (is_full_) {
      value_ = std::move(other.value_);
    } else {
      fill(std::move(other.value_));
    }
    return *this;
  }
  ~Slot() {
    if (is_full_) value_.~T();
  }

  bool is_full() const { return is_full_; }
  T& get() { return value_; }
  const T& get() const { return value_; }

  // The slot must be empty.
  template <class U>
  void fill(U&& value) {
    ::new (static_cast<void*>(__builtin_addressof(value_))) T(std::forward<U>(value));
    is_full_ = true;
  }

 private:
  void clear() {
    if (std::exchange(is_full_, false)) value_.~T();
  }

  union {
    std::remove_const_t<T> value_;
  };
  bool is_full_ = false;
};

}  // namespace dfs::detail
