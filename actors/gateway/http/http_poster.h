// Sends JSON to one address, with libcurl in the poll loop of the actor. It follows no redirect,
// uses no proxy, and verifies the certificate of an https address.
#pragma once

#include <memory>
#include <string>

#include "broker/task.h"
#include "broker/watching.h"

namespace dfs::gateway {

struct PostSettings {
  std::string url = {};
  std::string authorization = {};          // the value of that header; empty: none
  std::string authorities = {};            // the path of a PEM file; empty: those of the system
  std::shared_ptr<const void> keeps = {};  // what that file needs to exist
  bool operator==(const PostSettings&) const = default;
};

class HttpPoster {
 public:
  static constexpr Duration kConnectMax = std::chrono::seconds(5);
  static constexpr Duration kPostMax = std::chrono::seconds(30);

  HttpPoster(Bus& bus, Watching& watching, PostSettings settings);
  ~HttpPoster();

  // Once, before the first post. It fails without libcurl, or if the URL is none.
  Result<void> open();
  // One at a time. Only a status from 200 to 299 is a success. The end of the flow ends the post.
  Task<Result<void>> post(std::string json);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs::gateway
