#include "messages/lru_list.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("messages") {
  TEST_CASE("only adding and touching make an entry of an LRU list the youngest") {
    LruList<std::string, int> list;
    const auto order = [&list] {
      std::string keys;
      for (const auto& entry : list) keys += entry.first;
      return keys;
    };
    const auto first = list.add("a", 1);
    list.add("b", 2);
    list.add("c", 3);
    CHECK(list.find("b")->second == 2);
    CHECK(order() == "abc");
    list.touch(first);
    CHECK(order() == "bca");
    list.erase(list.oldest());
    list.forget("c");
    list.forget("never there");
    CHECK(order() == "a");
    CHECK_FALSE(list.contains("b"));
    CHECK(first->second == 1);
  }

  TEST_CASE("the copy of an LRU list has entries of its own") {
    const std::string key(100, 'k');
    LruList<std::string, int> list;
    list.add(key, 1);
    LruList<std::string, int> copy;
    copy = list;
    list.clear();
    CHECK(list.empty());
    REQUIRE(copy.contains(key));
    CHECK(copy.find(key)->second == 1);
  }
}

}  // namespace dfs
