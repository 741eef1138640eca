// A table whose disk is slow asks its writer to wait. It never refuses a write.
#include <doctest/doctest.h>
#include <rocksdb/env.h>

#include <future>
#include <semaphore>
#include <thread>

#include "actors/table/rocks_table.h"
#include "tests/actors/table/table_fixture.h"

namespace dfs {
namespace {

// Occupies the threads that write RocksDB's memory to the disk.
class SlowDisk {
 public:
  SlowDisk() {
    const auto occupy = [](void* self) {
      static_cast<SlowDisk*>(self)->changed_.release();
      static_cast<SlowDisk*>(self)->may_go_on_.acquire();
      static_cast<SlowDisk*>(self)->changed_.release();
    };
    for (int i = 0; i < threads_; ++i) env_.Schedule(occupy, this, rocksdb::Env::HIGH);
    for (int i = 0; i < threads_; ++i) changed_.acquire();
  }
  void await_flush() const {
    while (env_.GetThreadPoolQueueLen(rocksdb::Env::HIGH) == 0) std::this_thread::yield();
  }
  void go_on() {
    may_go_on_.release(threads_);
    for (int i = 0; i < threads_; ++i) changed_.acquire();
  }

 private:
  rocksdb::Env& env_ = *rocksdb::Env::Default();
  const int threads_ = env_.GetBackgroundThreads(rocksdb::Env::HIGH);
  std::counting_semaphore<> may_go_on_{0};
  std::counting_semaphore<> changed_{0};
};

}  // namespace

TEST_SUITE("table") {
  TEST_CASE("RocksTable takes writes behind a small flush that the disk has not finished") {
    const TempDirectory directory;
    const RocksTableSettings settings{
        .directory = directory.path(), .write_ahead_log = false, .memory_bytes = 16 << 20};
    const auto opened = open_rocks_table(settings);
    REQUIRE(opened.ok());
    Table& table = **opened;
    put(table, "first", "1");
    SlowDisk disk;
    auto flushed = std::async(std::launch::async, [&] { return table.flush(); });
    disk.await_flush();

    const std::string value(10'000, 'v');
    size_t count = 0;
    Result<void> written;
    for (; written && table.keeps_up(); ++count) {
      Batch batch;
      batch.put(std::to_string(count), value);
      written = table.write(batch);
    }
    disk.go_on();
    CHECK(flushed.get().ok());
    CHECK(written.ok());
    CHECK(count * value.size() < 2 * settings.write_buffer_bytes());
    CHECK(table.flush().ok());
    CHECK(table.keeps_up());
    CHECK(rows(table).size() == count + 1);
  }
}

}  // namespace dfs
