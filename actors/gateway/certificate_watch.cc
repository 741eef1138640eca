#include "actors/gateway/certificate_watch.h"

#include "actors/client/ask.h"
#include "actors/gateway/http/text.h"
#include "messages/endings.h"

namespace dfs::gateway {

namespace {

constexpr Duration kCertificateLookPeriod = std::chrono::seconds(2);
constexpr Duration kCertificateNotePeriod = std::chrono::seconds(10);

}  // namespace

CertificateWatch::CertificateWatch(Bus& bus, Client& client, ReadCertificate read, Use use)
    : bus_(bus), client_(client), read_(std::move(read)), use_(std::move(use)) {}

CertificateWatch::~CertificateWatch() {
  *alive_ = false;
  bus_.cancel(look_timer_);
  bus_.cancel(note_timer_);
}

Result<void> CertificateWatch::take(const CertificateText& text) {
  DFS_VALUE(const std::shared_ptr<const Certificate> certificate, Certificate::parse(text));
  text_ = text;
  ends_ms_ = certificate->ends_ms();
  use_(certificate);
  return {};
}

void CertificateWatch::start(uint32_t port) {
  if (std::exchange(port_, port) == port) return;
  tell_heads();
  look();
}

void CertificateWatch::stop() {
  port_ = 0;
  bus_.cancel(note_timer_);
}

void CertificateWatch::look() {
  if (!read_) return;
  bus_.cancel(look_timer_);
  look_timer_ = bus_.after(kCertificateLookPeriod, [this] { look(); });
  if (reading_) return;
  const auto text = std::make_shared<Result<CertificateText>>(CertificateText());
  const auto done = [this, text, alive = alive_] {
    if (*alive) seen(*text);
  };
  reading_ = bus_.run([read = read_, text] { *text = read(); }, done).ok();
}

// A renewal writes two files, so a pair that does not fit may be right at the next look.
void CertificateWatch::seen(const Result<CertificateText>& text) {
  reading_ = false;
  trouble_lasts_ = !trouble_.empty();
  if (text && *text == text_) return trouble_.clear();
  const Result<void> taken = text ? take(*text) : Result<void>(text.error());
  if (taken) {
    trouble_.clear();
    bus_.log(Level::info, "certificate renewed", {{"ends", iso_time(ends_ms_)}});
    tell_heads();
  } else if (std::exchange(trouble_, taken.error().text) != taken.error().text) {
    bus_.log(Level::warn, "certificate not renewed; the former one stays", {{"why", trouble_}});
  }
}

void CertificateWatch::tell_heads() {
  bus_.cancel(note_timer_);
  note_timer_ = bus_.after(kCertificateNotePeriod, [this] { tell_heads(); });
  scope_.spawn(send_note());
}

// The next note follows soon, so a failure needs no answer.
Task<void> CertificateWatch::send_note() {
  const NoteCertificate note{port_, ends_ms_};
  (void)DFS_AWAIT(ask_within(client_, note, kCertificateNotePeriod / 2));
}

}  // namespace dfs::gateway
