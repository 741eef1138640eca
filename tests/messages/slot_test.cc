#include "messages/slot.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "messages/result.h"

namespace dfs {
namespace {

// The count of the pointer says how many values are alive.
using Counted = std::shared_ptr<int>;

detail::Slot<Counted> slot_with(const Counted& value) {
  detail::Slot<Counted> slot;
  if (value) slot.fill(value);
  return slot;
}

static_assert(std::is_copy_constructible_v<Result<std::string>>);
static_assert(std::is_move_constructible_v<Result<const std::string>>);
static_assert(!std::is_copy_constructible_v<Result<std::unique_ptr<int>>>);
static_assert(!std::is_copy_assignable_v<Result<std::unique_ptr<int>>>);
static_assert(std::is_nothrow_move_constructible_v<Result<std::unique_ptr<int>>>);

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("slot: each assignment keeps the new value and frees the former one") {
    for (const bool had : {false, true}) {
      for (const bool gets : {false, true}) {
        for (const bool moves : {false, true}) {
          const Counted former = had ? std::make_shared<int>(1) : nullptr;
          const Counted next = gets ? std::make_shared<int>(2) : nullptr;
          {
            detail::Slot<Counted> target = slot_with(former);
            detail::Slot<Counted> source = slot_with(next);
            moves ? target = std::move(source) : target = source;
            REQUIRE(target.is_full() == gets);
            if (gets) CHECK(target.get() == next);
            CHECK(former.use_count() == (had ? 1 : 0));
            CHECK(next.use_count() == (!gets ? 0 : moves ? 2 : 3));
          }
          CHECK(next.use_count() == (gets ? 1 : 0));
        }
      }
    }
  }

  TEST_CASE("slot: a copy has its own value, and a copy of itself changes nothing") {
    detail::Slot<std::string> first(std::string(100, 'a'));
    detail::Slot<std::string> second = first;
    second.get() += 'b';
    const detail::Slot<std::string>& same = first;
    first = same;
    CHECK(first.get() == std::string(100, 'a'));
    CHECK(second.get().size() == 101);
    const detail::Slot<std::string> empty;
    CHECK_FALSE(detail::Slot<std::string>(empty).is_full());
  }
}

}  // namespace dfs
