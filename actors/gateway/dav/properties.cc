// PROPFIND and PROPPATCH. The gateway computes live properties; dead ones are what clients set.
#include <algorithm>
#include <map>

#include "actors/client/ask.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/dav/dead_properties.h"
#include "actors/gateway/dav/request.h"
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/text.h"
#include "messages/doors/inodes.h"

namespace dfs::gateway::dav {

namespace {

constexpr size_t kAskedPropertiesMax = 256;
constexpr size_t kMultistatusPieceBytes = 256 * 1024;

// What the user may not read counts as no properties.
Task<Result<StoredProperties>> dead_properties(Client& client, std::string path) {
  const Result<XattrList> found = DFS_AWAIT(client.xattrs({std::move(path), kPropertiesXattr}));
  if (!found && is_retryable(found.code())) co_return found.error();
  if (!found || found->xattrs.empty()) co_return StoredProperties();
  co_return sound_properties(found->xattrs.front().value.bytes);
}

// One DAV:response. `by_status` has the elements for "200 OK" and others.
std::string response_element(const HttpRequest& request, const std::string& path,
                             bool is_collection,
                             const std::map<std::string, std::string>& by_status) {
  std::string out = "<D:response>" + href_of(request, path, is_collection);
  for (const auto& [status, elements] : by_status) {
    out += "<D:propstat><D:prop>" + elements + "</D:prop><D:status>HTTP/1.1 " + status +
           "</D:status></D:propstat>";
  }
  return out + "</D:response>\n";
}

struct PropertyQuery {
  bool all = true;  // else only `asked`
  bool only_names = false;
  std::vector<XmlName> asked = {};

  bool asks_for(std::string_view local) const {
    return std::ranges::any_of(asked, [&](const XmlName& name) { return name.is_dav(local); });
  }
};

Result<PropertyQuery> property_query(const std::string& body) {
  if (body.empty()) return PropertyQuery();
  DFS_VALUE(const Node root, parse_document(body, "propfind"));
  PropertyQuery query;
  query.only_names = root.dav_child("propname") != nullptr;
  query.all = query.only_names || root.dav_child("allprop") != nullptr;
  const Node* const names = root.dav_child(query.all ? "include" : "prop");
  if (names == nullptr && !query.all) return Error{Code::invalid, "the propfind asks for nothing"};
  if (names == nullptr) return query;
  for (const Node& child : names->children) {
    if (child.is_element()) query.asked.push_back(child.name);
  }
  if (query.asked.size() <= kAskedPropertiesMax) return query;
  return Error{Code::too_large, "the propfind asks for more than 256 properties"};
}

// The answer to PROPFIND. It lists a collection page by page, while the client reads.
class Multistatus : public Content {
 public:
  Multistatus(const DavRequest& request, PropertyQuery query)
      : call_(request.call),
        top_(request.resource),
        locks_(request.locks),
        query_(std::move(query)),
        names_(call_.session->owner_names()) {}

  // Describes the resource itself. With `members`, it checks that they can be listed.
  Task<Result<void>> begin(bool members) {
    std::optional<RoomReply> room;
    if (query_.asks_for("quota-available-bytes") || query_.asks_for("quota-used-bytes")) {
      const Result<RoomReply> told =
          DFS_AWAIT(ask_monitor(call_.client(), GetRoom{top_.target->ino}));
      if (told) room = *told;
    }
    DFS_AWAIT_OK(describe(top_, room));
    if (!members) co_return Result<void>();
    if (top_.on_the_way) {
      Session& session = *call_.session;
      DFS_AWAIT_VALUE(const Resource next,
                      find_resource_or_way(session, next_on_the_way(session, top_.path)));
      co_return DFS_AWAIT(describe(next, std::nullopt));
    }
    DFS_AWAIT_VALUE(page_, call_.client().list(List{top_.real, ""}));
    co_return Result<void>();
  }

  Task<Result<Pieces>> next() override {
    while (!ended_ && out_.size() < kMultistatusPieceBytes) {
      if (described_ < page_.entries.size()) {
        DFS_AWAIT_OK(describe_member(page_.entries[described_++]));
      } else if (page_.more && described_ > 0) {
        DFS_AWAIT_VALUE(page_, call_.client().list(List{top_.real, page_.entries.back().name}));
        described_ = 0;
      } else {
        out_ += "</D:multistatus>\n";
        ended_ = true;
      }
    }
    Pieces pieces;
    if (!out_.empty()) pieces.push_back(Payload::of(std::exchange(out_, {})));
    co_return pieces;
  }

  bool has_members() const { return !page_.entries.empty(); }
  std::string whole() const { return out_ + "</D:multistatus>\n"; }  // if it has none

 private:
  // WebDAV has only files and collections. A symbolic link stands for what it leads to.
  Task<Result<void>> describe_member(ListEntry entry) {
    Resource member{join_path(top_.path, entry.name), join_path(top_.real, entry.name)};
    // A mount can make a path that is too long for a request.
    if (std::max(member.path.size(), member.place.size()) > kPathBytesMax) co_return Result<void>();
    if (entry.info.type != FileType::link) {
      member.target = std::move(entry.info);
      co_return DFS_AWAIT(describe(std::move(member), std::nullopt));
    }
    Result<Resource> behind = DFS_AWAIT(find_resource(*call_.session, member.place));
    if (!behind) co_return is_retryable(behind.code()) ? behind.error() : Result<void>();
    behind->path = member.path;
    co_return DFS_AWAIT(describe(std::move(*behind), std::nullopt));
  }

  std::vector<StoredProperty> live_properties(const Resource& resource,
                                              const std::optional<RoomReply>& room) const {
    const InodeInfo& info = *resource.target;
    std::vector<LockHandle> locks;
    if (!resource.on_the_way) locks = locks_.covering(resource.content());
    std::vector<StoredProperty> all;
    const auto add = [&all](const char* local, const std::string& content) {
      all.push_back({"DAV:", local, XmlName{"DAV:", local}.element(content)});
    };
    const auto lock_entry = [](const std::string& scope) {
      return "<D:lockentry><D:lockscope><D:" + scope +
             "/></D:lockscope><D:locktype><D:write/></D:locktype></D:lockentry>";
    };
    const bool is_file = info.type != FileType::directory;
    add("resourcetype", is_file ? "" : "<D:collection/>");
    add("creationdate", iso_time(info.created_ms).substr(0, 19) + "Z");
    add("getlastmodified", http_date(info.modified_ms));
    add("supportedlock", lock_entry("exclusive") + lock_entry("shared"));
    add("lockdiscovery", active_locks(*call_.request, locks, resource, call_.session->bus.now()));
    if (is_file) {
      add("getcontentlength", std::to_string(info.size));
      add("getcontenttype", media_type(resource.path));
      add("getetag", etag_of(info));
    }
    if (room) {
      add("quota-available-bytes", std::to_string(room->bytes_free));
      add("quota-used-bytes",
          std::to_string(room->bytes - std::min(room->bytes, room->bytes_free)));
    }
    return all;
  }

  // As in RFC 3744, a client must ask for these two by name. A value that a client has set stays.
  void add_owners(std::vector<StoredProperty>& known, const InodeInfo& info) const {
    const auto add = [&](const char* local, const std::string& text) {
      const XmlName name{"DAV:", local};
      if (std::ranges::contains(known, name, &StoredProperty::name)) return;
      known.push_back({"DAV:", local, name.element(xml_text(text))});
    };
    add("owner", names_.user(info.uid));
    add("group", names_.group(info.gid));
  }

  Task<Result<void>> describe(Resource resource, std::optional<RoomReply> room) {
    if (!resource.target || is_special(resource.target->type)) co_return Result<void>();
    const InodeInfo& info = *resource.target;
    std::vector<StoredProperty> known = live_properties(resource, room);
    const bool named = query_.asks_for("owner") || query_.asks_for("group");
    if (named) {
      names_.want(info);
      DFS_AWAIT(names_.learn());
    }
    if (info.has_xattrs && (query_.all || !std::ranges::all_of(query_.asked, is_live))) {
      DFS_AWAIT_VALUE(const StoredProperties dead, dead_properties(call_.client(), resource.real));
      known.insert(known.end(), dead.all.begin(), dead.all.end());
    }
    if (named) add_owners(known, info);
    std::map<std::string, std::string> by_status;
    for (const StoredProperty& each : known) {
      if (!query_.all && !std::ranges::contains(query_.asked, each.name())) continue;
      by_status["200 OK"] += query_.only_names ? each.name().element() : each.xml;
    }
    for (const XmlName& name : query_.asked) {
      if (std::ranges::contains(known, name, &StoredProperty::name)) continue;
      by_status["404 Not Found"] += name.element();
    }
    if (by_status.empty()) by_status["200 OK"];
    out_ += response_element(*call_.request, resource.path, resource.is_collection(), by_status);
    co_return Result<void>();
  }

  const Call call_;
  const Resource top_;
  const LockTable& locks_;
  const PropertyQuery query_;
  OwnerNames names_;
  std::string out_ = xml_start("multistatus");
  ListReply page_;
  size_t described_ = 0;  // entries of the page
  bool ended_ = false;
};

// What a PROPPATCH asks for, applied in the order of its document.
struct PropertyPatch {
  StoredProperties properties;
  std::vector<XmlName> named = {};
  std::map<size_t, const char*> refusals = {};  // a status, by the place in `named`
  std::optional<int64_t> modified_seconds = {};

  void apply(const Node& instruction, int64_t now_ms) {
    const bool sets = instruction.name.is_dav("set");
    const Node* const names = instruction.dav_child("prop");
    if (names == nullptr || !(sets || instruction.name.is_dav("remove"))) return;
    for (const Node& property : names->children) {
      if (!property.is_element()) continue;
      const XmlName& name = property.name;
      if (is_live(name)) {
        refusals[named.size()] = "403 Forbidden";
      } else if (sets && !fits_in_listing(property)) {
        refusals[named.size()] = "409 Conflict";
      }
      named.push_back(name);
      // Windows sets the time of a file in this way.
      if (sets && name == XmlName{"urn:schemas-microsoft-com:", "Win32LastModifiedTime"}) {
        modified_seconds = seconds_of_date(property.all_text(), now_ms);
        continue;
      }
      std::erase_if(properties.all,
                    [&](const StoredProperty& each) { return each.name() == name; });
      if (sets) properties.all.push_back({name.space, name.local, property.xml()});
    }
  }
};

Task<Result<void>> store_patch(DavRequest& request, PropertyPatch patch) {
  const bool none = patch.properties.all.empty();
  const SetXattr change{
      request.path(), kPropertiesXattr, {none ? "" : encode(patch.properties)}, none};
  if (change.invalid() != nullptr || patch.properties.all.size() > kBatchMax) {
    co_return Error{Code::no_space, "the properties of a resource have at most 64 KiB"};
  }
  const Result<SetXattrReply> stored = DFS_AWAIT(request.client().set_xattr(change));
  if (!stored && !(none && stored.code() == Code::not_found)) co_return stored.error();
  constexpr int64_t kSecondNs = 1'000'000'000;
  if (!patch.modified_seconds || std::abs(*patch.modified_seconds) > INT64_MAX / kSecondNs) {
    co_return Result<void>();
  }
  SetAttributes time{request.path()};
  time.set_modified = true;
  time.modified_ns = *patch.modified_seconds * kSecondNs;
  // Only the owner may set a time. Windows would take a refusal for a failed copy.
  const Result<SetAttributesReply> timed = DFS_AWAIT(request.client().set_attributes(time));
  if (!timed && timed.code() != Code::denied) co_return timed.error();
  co_return Result<void>();
}

}  // namespace

Answered find_properties(DavRequest& request) {
  if (is_special(request.resource.target->type)) {
    co_return Error{Code::not_found,
                    request.path() + " is a special file, which WebDAV does not show"};
  }
  DFS_CO_VALUE(PropertyQuery query, property_query(request.body));
  const std::string depth = request.header("depth");
  if (request.is_collection() && depth != "0" && depth != "1") {
    co_return xml_response(403, "error", "<D:propfind-finite-depth/>");
  }
  auto content = std::make_shared<Multistatus>(request, std::move(query));
  DFS_AWAIT_OK(content->begin(request.is_collection() && depth == "1"));
  HttpResponse response = xml_response(207, "multistatus", "");
  if (content->has_members()) {
    response.content = std::move(content);
    response.content_size = Content::kUnknownSize;
  } else {
    response.body = content->whole();
  }
  co_return response;
}

Answered patch_properties(DavRequest& request) {
  DFS_CO_VALUE(const Node update, parse_document(request.body, "propertyupdate"));
  DFS_AWAIT_OK(request.check_unlocked(request.resource.content(), {}));
  PropertyPatch patch;
  DFS_AWAIT_VALUE(patch.properties, dead_properties(request.client(), request.path()));
  for (const Node& instruction : update.children) {
    patch.apply(instruction, request.call.session->bus.wall_ms());
  }
  if (patch.named.empty()) co_return Error{Code::invalid, "the propertyupdate names no property"};
  if (patch.refusals.empty()) DFS_AWAIT_OK(store_patch(request, patch));
  const char* const otherwise = patch.refusals.empty() ? "200 OK" : "424 Failed Dependency";
  std::map<std::string, std::string> by_status;
  for (size_t i = 0; i < patch.named.size(); ++i) {
    const auto refusal = patch.refusals.find(i);
    by_status[refusal == patch.refusals.end() ? otherwise : refusal->second] +=
        patch.named[i].element();
  }
  co_return xml_response(
      207, "multistatus",
      response_element(*request.call.request, request.path(), request.is_collection(), by_status));
}

}  // namespace dfs::gateway::dav
