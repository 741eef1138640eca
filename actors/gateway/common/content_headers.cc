#include "actors/gateway/common/content_headers.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

#include "actors/gateway/common/paths.h"
#include "actors/gateway/http/http_time.h"
#include "messages/utf8.h"

namespace dfs::gateway {

namespace {

struct MediaType {
  std::string_view ending;
  const char* type;
};
// What a browser may show by itself; it has no script in it. All else is to be saved.
constexpr std::array kShown = {
    MediaType{".png", "image/png"},   MediaType{".jpg", "image/jpeg"},
    MediaType{".jpeg", "image/jpeg"}, MediaType{".gif", "image/gif"},
    MediaType{".webp", "image/webp"}, MediaType{".mp4", "video/mp4"},
    MediaType{".webm", "video/webm"}, MediaType{".mp3", "audio/mpeg"},
    MediaType{".ogg", "audio/ogg"},   MediaType{".wav", "audio/wav"},
};
constexpr std::array<std::string_view, 24> kTexts = {
    ".txt", ".md",   ".log", ".csv",  ".json", ".xml", ".yaml", ".yml",
    ".ini", ".conf", ".c",   ".cc",   ".h",    ".py",  ".sh",   ".js",
    ".css", ".html", ".sql", ".toml", ".rs",   ".go",  ".diff", ".tsv"};

std::string lower_name(const std::string& path) {
  std::string name = name_in(path);
  std::transform(name.begin(), name.end(), name.begin(),
                 [](unsigned char c) { return std::tolower(c); });
  return name;
}

const char* shown_type(const std::string& path) {
  const std::string name = lower_name(path);
  for (const MediaType& known : kShown) {
    if (name.ends_with(known.ending)) return known.type;
  }
  const bool text = std::any_of(kTexts.begin(), kTexts.end(),
                                [&](std::string_view ending) { return name.ends_with(ending); });
  return text ? "text/plain; charset=utf-8" : nullptr;
}

// A browser builds a page around a film, and that page loads the film again, with the cookies.
// Its PDF viewer has an origin of its own, and does not start in a sandbox.
const char* policy_for(const char* type) {
  const std::string_view kind = type != nullptr ? type : "";
  if (kind == "application/pdf") return "frame-ancestors 'self'";
  if (kind.starts_with("video/") || kind.starts_with("audio/")) {
    return "sandbox allow-same-origin; default-src 'none'; media-src 'self'; "
           "style-src 'unsafe-inline'";
  }
  return "sandbox; default-src 'none'; style-src 'unsafe-inline'";
}

std::string octal(uint32_t mode) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "%04o", mode);
  return text.data();
}

int64_t modified_ns(const InodeInfo& info) {
  return info.modified_ms * 1'000'000 + info.modified_ns;
}

// In ASCII, for clients that do not know filename*. These take a backslash or a % in several ways.
std::string plain_name(const std::string& name) {
  std::string plain;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xc0) == 0x80) continue;  // goes on with a character
    const bool good = byte >= 0x20 && byte < 0x7f && c != '"' && c != '\\' && c != '%';
    plain.push_back(good ? c : '_');
  }
  return plain;
}

}  // namespace

std::string media_type(const std::string& path) {
  const char* const type = shown_type(path);
  return type != nullptr ? type : "application/octet-stream";
}

Result<GivenByHeaders> given_by_headers(const HttpRequest& request, uint32_t mode) {
  GivenByHeaders given{mode};
  if (request.headers.contains("x-zdfs-mode")) {
    const std::string text = request.header("x-zdfs-mode");
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, given.mode, 8);
    if (error != std::errc() || stop != end || given.mode > 07777) {
      return Error{Code::invalid, "X-ZDFS-Mode: " + text + " is no mode as 0644"};
    }
    given.attributes.set_mode = true;
  } else {
    given.attributes.umask = 022;  // a default access list takes its place
  }
  // The first is exact; the second is what ownCloud, rclone and others send.
  for (const char* const name : {"x-zdfs-mtime", "x-oc-mtime"}) {
    if (!request.headers.contains(name)) continue;
    const Result<int64_t> time = ns_of_unix_time(request.header(name));
    if (!time) return Error{Code::invalid, std::string(name) + ": " + time.error().text};
    given.attributes.set_modified = true;
    given.attributes.modified_ns = *time;
    break;
  }
  return given;
}

std::string disposition(const std::string& kind, const std::string& name) {
  const std::string plain = kind + "; filename=\"" + plain_name(name) + "\"";
  return is_utf8(name) ? plain + "; filename*=UTF-8''" + encoded(name) : plain;
}

Showing showing_of(const HttpRequest& request) {
  if (request.flag("download")) return Showing::saved;
  return request.flag("preview") ? Showing::preview : Showing::usual;
}

// Nothing of a file may run in a browser, whatever its content: it would be taken for the console.
// Numbers of files and versions begin anew in a cluster that was rebuilt; the checksum does not.
std::string etag_of(const InodeInfo& info) {
  char crc[16] = "";
  if (info.crc32c_known) std::snprintf(crc, sizeof crc, "-%08x", info.crc32c);
  if (info.stamp != 0) std::snprintf(crc, sizeof crc, "-s%08x", info.stamp);
  return "\"" + std::to_string(info.ino) + "-" + std::to_string(info.version) + crc + "\"";
}

void describe_content(HttpResponse& response, const std::string& path, const InodeInfo& info,
                      Showing showing, int64_t now_ms) {
  const bool pdf = showing == Showing::preview && lower_name(path).ends_with(".pdf");
  const char* const type = pdf ? "application/pdf" : shown_type(path);
  const bool shown = type != nullptr && showing != Showing::saved;
  response.headers = {
      {"Content-Type", type != nullptr ? type : "application/octet-stream"},
      {"Content-Disposition", disposition(shown ? "inline" : "attachment", name_in(path))},
      {"Content-Security-Policy", policy_for(type)},
      {"ETag", etag_of(info)},
      // Never later than the answer itself: RFC 9110, 8.8.2.1.
      {"Last-Modified", http_date(std::min(info.modified_ms, now_ms))},
      {"X-OC-Mtime", std::to_string(seconds_of(info.modified_ms))},
      {"X-ZDFS-Mtime", unix_time(modified_ns(info))},
      {"X-ZDFS-Mode", octal(info.plain_mode())},
      {"Accept-Ranges", "bytes"},
      {"Cache-Control", "private, no-cache"},
  };
}

}  // namespace dfs::gateway
