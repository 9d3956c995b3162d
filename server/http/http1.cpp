// SPDX-License-Identifier: Apache-2.0
// HTTP/1.1: one exchange at a time.
#include "server/http/protocol.hpp"
#include "server/http/request_parser.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::server::http {
namespace {

// Clients ignore the phrase, and it may be empty.
const char* phrase_for(int status) {
  static constexpr std::pair<int, const char*> phrases[] = {
      {200, "OK"},
      {400, "Bad Request"},
      {401, "Unauthorized"},
      {403, "Forbidden"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {408, "Request Timeout"},
      {409, "Conflict"},
      {412, "Precondition Failed"},
      {429, "Too Many Requests"},
      {431, "Request Header Fields Too Large"},
      {500, "Internal Server Error"},
      {501, "Not Implemented"},
      {503, "Service Unavailable"},
      {504, "Gateway Timeout"}};
  const auto* const found = std::ranges::find(phrases, status, &std::pair<int, const char*>::first);
  return found == std::end(phrases) ? "" : found->second;
}

// A request may name a whole URL, as requests to a proxy do.
std::string_view path_in(std::string_view target) {
  const std::size_t scheme_end = target.find("://");
  if (target.starts_with('/') || scheme_end == std::string_view::npos) return target;
  const std::size_t start = target.find('/', scheme_end + 3);
  return start == std::string_view::npos ? "/" : target.substr(start);
}

// Appends the status line and the headers, without the empty line that ends them.
void append_headers(
    std::string& output, int status, std::span<const header> headers, bool is_last) {
  absl::StrAppend(&output, "HTTP/1.1 ", status, " ", phrase_for(status), "\r\n");
  for (const header& each : headers)
    output.append(each.name).append(": ").append(each.value).append("\r\n");
  if (is_last) output += "Connection: close\r\n";
}

class http1 final : public protocol, private request_parser::reader {
 public:
  explicit http1(protocol_context context)
      : context_(std::move(context)), is_last_(context_.rules.has_single_requests) {}

  // The parser pauses after each request, until that is answered.
  void read(std::string_view bytes) override {
    constexpr std::size_t pipelined_bytes_max = 64U << 10U;
    while (!is_over_ && !now_.is_read && !bytes.empty()) {
      const absl::StatusOr<std::size_t> size = parser_.read(bytes);
      if (is_head_too_large()) return refuse(head_too_large(context_));
      if (!size.ok()) return refuse(context_.served.refusal(400, size.status()));
      bytes.remove_prefix(*size);
    }
    if (pipelined_.size() + bytes.size() > pipelined_bytes_max) is_last_ = true;
    if (!is_last_) pipelined_ += bytes;
  }

  void write(std::string& output) override {
    do {
      output += std::exchange(own_output_, {});
    } while (now_.served != nullptr && write_response(output) && begin_next());
  }

  void shut_down() override {
    is_last_ = true;
    is_over_ = is_over_ || now_.served == nullptr;
  }
  [[nodiscard]] bool is_over() const override { return is_over_; }
  [[nodiscard]] bool awaits_head() const override {
    return now_.served == nullptr && (is_first_ || !now_.url.empty());
  }
  [[nodiscard]] bool awaits_service() const override {
    return now_.is_read && now_.served != nullptr && !now_.has_headers_out;
  }

 private:
  struct request {
    std::string url;
    std::string name;  // the name of the header that is being read
    std::optional<std::string> value;
    request_head head{false};
    bool is_chunked = false;
    bool is_read = false;
    bool has_headers_out = false;
    bool is_answered = false;
    std::shared_ptr<exchange> served;
  };

  [[nodiscard]] bool is_head_too_large() const {
    const std::size_t unfinished =
        now_.url.size() + now_.name.size() + (now_.value ? now_.value->size() : 0);
    return now_.head.bytes() + unfinished > context_.rules.head_bytes_max;
  }

  void on_url(std::string_view piece) override { now_.url += piece; }
  void on_name(std::string_view piece) override {
    end_header();
    now_.name += piece;
  }
  void on_value(std::string_view piece) override {
    (now_.value ? *now_.value : now_.value.emplace()) += piece;
  }
  void end_header() {
    if (!now_.value) return;
    now_.head.add(std::exchange(now_.name, {}), *now_.value);
    now_.value.reset();
  }
  void on_head() override {
    end_header();
    now_.head.add(":method", parser_.method());
    now_.head.add(":path", path_in(now_.url));
    now_.url.clear();
    if (is_head_too_large()) return;
    now_.served = context_.served.open(context_.from, now_.head, context_.wake);
    const bool is_1_1 = parser_.is_version_1_1();
    now_.is_chunked = now_.served->is_stream() && is_1_1;
    is_last_ = is_last_ || !is_1_1 || !parser_.keeps_alive();
    if (is_1_1
        && absl::EqualsIgnoreCase(
            std::string{now_.head.find("expect").value_or("")}, "100-continue"))
      own_output_ = "HTTP/1.1 100 Continue\r\n\r\n";
  }
  void on_body(std::string_view piece) override {
    if (now_.served != nullptr) now_.served->add_input(piece);
  }
  void on_end() override {
    now_.is_read = true;
    if (now_.served != nullptr) now_.served->end_input();
  }

  void refuse(const response& why) {
    is_over_ = is_last_ = true;
    now_.served.reset();
    if (!now_.has_headers_out) own_output_ = http1_text(why);
  }

  void write_headers(std::string& output) const {
    const exchange& e = *now_.served;
    append_headers(output, e.status(), e.headers(), is_last_);
    if (now_.is_chunked) output += "Transfer-Encoding: chunked\r\n";
    if (!e.is_stream()) absl::StrAppend(&output, "Content-Length: ", e.message_bytes(), "\r\n");
    output += "\r\n";
  }

  // Returns true once the whole response is written. Each message of a stream is one chunk: some
  // clients rely on that.
  bool write_response(std::string& output) {
    exchange& e = *now_.served;
    if (now_.is_answered || (e.output().empty() && !e.has_ended())) return now_.is_answered;
    if (!std::exchange(now_.has_headers_out, true)) write_headers(output);
    while (!e.output().empty() && output.size() < write_bytes) {
      if (now_.is_chunked && !is_in_chunk_)
        absl::StrAppend(&output, absl::Hex(e.message_bytes()), "\r\n");
      const std::string_view part = e.output().substr(0, write_bytes);
      is_in_chunk_ = part.size() < e.message_bytes();
      if (now_.head.method() != "HEAD") output += part;
      if (now_.is_chunked && !is_in_chunk_) output += "\r\n";
      e.consume_output(part.size());
    }
    now_.is_answered = e.has_ended() && e.output().empty();
    if (now_.is_answered && now_.is_chunked) output += "0\r\n\r\n";
    return now_.is_answered;
  }

  // The rest of a refused request is read first: otherwise its client might never see the answer.
  bool begin_next() {
    if (!now_.is_read) return false;
    now_ = {};
    is_first_ = false;
    is_over_ = is_last_;
    parser_.restart();
    read(std::exchange(pipelined_, {}));
    return true;
  }

  const protocol_context context_;
  request_parser parser_{*this};
  request now_;
  std::string pipelined_;
  std::string own_output_;
  bool is_in_chunk_ = false;
  bool is_first_ = true;
  bool is_last_;
  bool is_over_ = false;
};

}  // namespace

std::unique_ptr<protocol> serve_http1(protocol_context context) {
  return std::make_unique<http1>(std::move(context));
}

std::string http1_text(const response& last) {
  std::string text;
  append_headers(text, last.status, last.headers, true);
  absl::StrAppend(&text, "Content-Length: ", last.body.size(), "\r\n\r\n", last.body);
  return text;
}

response head_too_large(const protocol_context& context) {
  const std::size_t kib = context.rules.head_bytes_max >> 10U;
  return context.served.refusal(
      431, absl::InvalidArgumentError(absl::StrCat("the headers exceed ", kib, " KiB")));
}

}  // namespace atomix::server::http
