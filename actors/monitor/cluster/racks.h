// The racks of a cluster. They tell without a look at each node whether members can part.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <vector>

namespace dfs {

class Racks {
 public:
  void add(const std::string& rack) { names_.insert(rack); }  // empty: the node is its own

  // Whether a node could share its rack with fewer of the other members than `member` does.
  template <class RackOf>
  bool can_part(const std::vector<size_t>& members, size_t member, const RackOf& rack_of) const {
    const auto others_in = [&](const std::string& rack) {
      return std::ranges::count_if(members, [&](size_t other) {
        return other != member && !rack.empty() && rack_of(other) == rack;
      });
    };
    const auto now = others_in(rack_of(member));
    return now > 0 && std::ranges::any_of(
                          names_, [&](const std::string& rack) { return others_in(rack) < now; });
  }

 private:
  std::set<std::string> names_;
};

}  // namespace dfs
