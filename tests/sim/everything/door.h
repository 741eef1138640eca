// The ways into the one tree. Each call returns when the change is acknowledged as durable.
#pragma once

#include <memory>

#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class Door {
 public:
  enum class Ability { store, replace, write, copy, link, rename, make_directory, remove_tree };

  virtual ~Door() = default;
  virtual bool can(Ability ability) const = 0;
  // Whether a change that failed like this has surely had no effect.
  virtual bool is_refusal(const Error& error) const;
  virtual Done open() { co_return Result<void>(); }

  // All files are in one directory. It notes in them what the answers tell.
  virtual Done store(std::vector<NewFile>& files) = 0;
  virtual Task<Result<std::string>> read(std::string path) = 0;
  virtual Done remove(std::string path) = 0;
  virtual Done write(std::string, uint64_t, std::string) { return cannot(); }
  virtual Done copy(std::string, std::string) { return cannot(); }
  virtual Done link(std::string, std::string) { return cannot(); }
  virtual Done rename(std::string, std::string) { return cannot(); }
  virtual Done make_directory(std::string) { return cannot(); }

 private:
  static Done cannot() { co_return Error{Code::unsupported, "this door cannot do that"}; }
};

// What dfsctl calls.
std::unique_ptr<Door> make_client_door(Client& client, Random random);
// The requests of a gateway.
std::unique_ptr<Door> make_s3_door(Client& client, const Scenario& scenario, Random random);
// A mount of `top`.
std::unique_ptr<Door> make_mount_door(Client& client, const std::string& top, bool write_back,
                                      Random random);

Task<Result<std::string>> read_file(Client& client, std::string path, Moment at);
Task<Result<std::string>> read_key(Client& client, KeyName name);

// A user who gets no bytes for so long gives up.
inline TransferOptions impatient() {
  TransferOptions options;
  options.deadline = std::chrono::seconds(10);
  return options;
}

}  // namespace dfs::sim::everything
