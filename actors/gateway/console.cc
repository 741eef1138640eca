#include "actors/gateway/console.h"

#include <algorithm>
#include <array>
#include <map>
#include <span>

#include "actors/gateway/console_bundle.h"
#include "actors/gateway/http/conditions.h"
#include "actors/gateway/http/gzip.h"
#include "messages/crypto/hashes.h"

namespace dfs::gateway {

// Made by console_files.cmake.
std::span<const ConsoleFile> console_files();

namespace {

constexpr const char* kIndexPage = "/index.html";

const char* console_type(std::string_view path) {
  struct Known {
    std::string_view ending;
    const char* type;
  };
  constexpr std::array kKnown = {
      Known{".html", "text/html; charset=utf-8"},
      Known{".js", "text/javascript; charset=utf-8"},
      Known{".css", "text/css; charset=utf-8"},
      Known{".svg", "image/svg+xml"},
      Known{".json", "application/json"},
      Known{".png", "image/png"},
      Known{".woff2", "font/woff2"},
      Known{".webmanifest", "application/manifest+json"},
  };
  for (const Known& known : kKnown) {
    if (path.ends_with(known.ending)) return known.type;
  }
  return "application/octet-stream";
}

struct Asset {
  explicit Asset(std::string content)
      : hash(to_hex(hash_bytes(HashKind::sha256, content).substr(0, 8))),
        packed(gzipped(content)),
        plain(std::move(content)) {}

  std::string hash;
  std::string packed;
  std::string plain;
};
using Assets = std::map<std::string, Asset>;  // by path

void replace_each(std::string& text, const std::string& old, const std::string& fresh) {
  for (size_t at = 0; (at = text.find(old, at)) != std::string::npos; at += fresh.size()) {
    text.replace(at, old.size(), fresh);
  }
}

// The page names its files relative to the top of the gateway, so it works under each sub-path.
std::string page_at(const std::string& path, std::string page) {
  std::string up;
  for (auto depth = std::ranges::count(path, '/'); depth > 1; --depth) up += "../";
  if (!up.empty()) replace_each(page, "\"./", '"' + up);
  return page;
}

// Each file names only those before it, so its hash covers theirs.
Result<Assets> make_assets() {
  Assets assets;
  std::map<std::string, std::string> renamed;
  DFS_VALUE(std::string rest, bundle_rest("/later.js", "/main.js", read_compiled_console));
  Asset later(std::move(rest));
  const std::string later_path = later.hash + "/later.js";
  assets.emplace("/assets/" + later_path, std::move(later));
  for (const std::string path : {"/icon.svg", "/style.css", "/main.js", kIndexPage}) {
    DFS_VALUE(std::string content, path.ends_with(".js") ? bundle(path, read_compiled_console)
                                                         : read_compiled_console(path));
    const std::string start = path == kIndexPage ? "\"." : "\"";
    for (const auto& [old, fresh] : renamed) {
      replace_each(content, start + old + '"', start + fresh + '"');
    }
    replace_each(content, "import(\"./later.js\")",
                 "import(\"../" + later_path + "\").then((rest) => rest.default(modules))");
    Asset asset(std::move(content));
    renamed[path] = path == kIndexPage ? path : "/assets/" + asset.hash + path;
    assets.emplace(renamed[path], std::move(asset));
  }
  return assets;
}

HttpResponse answer_with_asset(const HttpRequest& request, const std::string& path,
                               const Asset& asset) {
  const bool packed = accepts_gzip(request);
  const std::string etag = '"' + asset.hash + (packed ? "-gzip" : "") + '"';
  HttpResponse response;
  response.body = packed ? asset.packed : asset.plain;
  response.headers = {
      {"Content-Type", console_type(path)},
      {"ETag", etag},
      {"Vary", "Accept-Encoding"},
      {"Cache-Control", path.starts_with("/assets/") ? "max-age=31536000, immutable" : "no-cache"}};
  if (packed) response.headers.emplace_back("Content-Encoding", "gzip");
  if (names_etag(request.header("if-none-match"), etag, Comparison::weak)) {
    response.status = 304;
    response.content_size = std::exchange(response.body, {}).size();
  }
  return response;
}

}  // namespace

Result<std::string> read_compiled_console(const std::string& path) {
  for (const ConsoleFile& file : console_files()) {
    if (file.path == path) return std::string(file.bytes);
  }
  return Error{Code::not_found, "there is nothing at " + path};
}

Result<HttpResponse> answer_with_console(const HttpRequest& request,
                                         const ReadConsole& from_directory) {
  // The page of a shared link is the console too. It says so if the link is damaged.
  const bool is_link = request.path.starts_with("/s/");
  const std::string path = is_link || request.path == "/" ? kIndexPage : request.path;
  if (!from_directory) {
    static const Result<Assets> assets = make_assets();
    if (!assets) return assets.error();
    const auto found = assets->find(path);
    if (is_link) {
      return answer_with_asset(request, path, Asset(page_at(request.path, found->second.plain)));
    }
    if (found != assets->end()) return answer_with_asset(request, path, found->second);
  }
  DFS_VALUE(std::string content,
            from_directory ? from_directory(path) : read_compiled_console(path));
  if (is_link) content = page_at(request.path, std::move(content));
  return answer_with_asset(request, path, Asset(std::move(content)));
}

}  // namespace dfs::gateway
