// Names of hosts become numbers here, and not in libzmq, which looks them up on the thread that
// serves all connections of the process: a name that takes ten seconds to be found stops them all.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs {

// "tcp://HOST:PORT" in parts. HOST may be a name, an IPv4 address, or an IPv6 address in brackets.
struct HostPort {
  std::string host;  // without brackets; empty: not of that form
  std::string port;
  static HostPort of(const std::string& endpoint);
  // With brackets where the host has colons.
  std::string endpoint() const;
};

// Whether libzmq needs to look nothing up: numbers, "*", and what is no TCP at all.
bool is_numeric(const std::string& endpoint);
bool is_ipv6(const std::string& endpoint);
// Of an endpoint with a number: whether only this machine reaches it.
bool is_loopback(const std::string& endpoint);

// The endpoint with each number that its name has, in the order to be tried in. Blocks.
Result<std::vector<std::string>> numbers_of(const std::string& endpoint);
// Of those one that takes connections, or the first when none does. Blocks.
std::string first_that_answers(const std::vector<std::string>& endpoints);

// Looks names up for one owner, on threads of its own.
class Resolver {
 public:
  struct Found {
    std::string endpoint;        // as it was asked for
    Result<std::string> number;  // one that takes connections, if any does
  };

  Resolver();
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  // False, and nothing happens, when the same is being looked up already.
  bool ask(const std::string& endpoint);
  // Readable when something was found, or not.
  int descriptor() const;
  std::vector<Found> take();

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;  // with the threads, which may outlive the owner
};

}  // namespace dfs
