#include "cli/kube/servers/release.h"

#include <charconv>

#include "cli/kube/common/credentials.h"

namespace dfs::kube {

namespace {

// The number between the two texts.
std::optional<uint32_t> number_between(std::string_view text, const std::string& before,
                                       const std::string& after) {
  if (!text.starts_with(before)) return std::nullopt;
  uint32_t number = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data() + before.size(), end, number);
  const std::string_view rest(read.ptr, static_cast<size_t>(end - read.ptr));
  const bool fits = after.empty() ? rest.empty() : rest.starts_with(after);
  return read.ec == std::errc() && fits ? std::optional(number) : std::nullopt;
}

}  // namespace

std::string Release::host_of(uint32_t pod) const {
  return pod_name(pod) + "." + domain;
}

std::string Release::brokers() const {
  std::vector<std::string> all;
  for (uint32_t pod = 0; pod < kHeadPods; ++pod) all.push_back("tcp://" + host_of(pod) + ":7000");
  return with_commas(all);
}

std::optional<uint32_t> Release::number_of_pod(const std::string& pod) const {
  return number_between(pod, name + "-", "");
}

std::optional<uint32_t> Release::number_of_claim(const std::string& claim) const {
  return number_between(claim, "data-" + name + "-", "");
}

std::optional<uint32_t> Release::number_of_endpoint(const std::string& endpoint) const {
  return number_between(endpoint, "tcp://" + name + "-", "." + domain + ":");
}

}  // namespace dfs::kube
