// SPDX-License-Identifier: Apache-2.0
// HTTP/1.1, for the JSON gateway: one call at a time.
#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <http_parser.h>

#include "tools/etcd/http.hpp"

namespace atomix::tools::etcd {
namespace {

class http1 final : public http_protocol {
 public:
  http1(call_opener open, std::function<void()> wake)
      : open_(std::move(open)), wake_(std::move(wake)) {
    http_parser_init(&parser_, HTTP_REQUEST);
    parser_.data = this;
  }

  // The parser pauses after each request, until that is answered.
  void read(std::string_view bytes) override {
    constexpr std::size_t pipelined_bytes_max = 64U << 10U;
    while (!is_over_ && !now_.is_read && !bytes.empty()) {
      bytes.remove_prefix(http_parser_execute(&parser_, &settings(), bytes.data(), bytes.size()));
      const auto error = static_cast<http_errno>(parser_.http_errno);
      if (error != HPE_OK && error != HPE_PAUSED) return refuse(http_errno_description(error));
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

 private:
  struct exchange {
    std::string url;
    std::string name;  // of the header that is being read
    std::optional<std::string> value;
    request_head head;
    bool expects_continue = false;
    bool is_chunked = false;
    bool is_read = false;
    bool has_headers_out = false;
    bool is_answered = false;
    std::shared_ptr<call> served;
  };

  template <void (http1::*Method)(std::string_view)>
  static int with_text(http_parser* parser, const char* at, std::size_t size) {
    (static_cast<http1*>(parser->data)->*Method)({at, size});
    return 0;
  }
  template <void (http1::*Method)()>
  static int with_nothing(http_parser* parser) {
    (static_cast<http1*>(parser->data)->*Method)();
    return 0;
  }
  static const http_parser_settings& settings() {
    static const http_parser_settings all = [] {
      http_parser_settings made{};
      made.on_url = with_text<&http1::on_url>;
      made.on_header_field = with_text<&http1::on_name>;
      made.on_header_value = with_text<&http1::on_value>;
      made.on_headers_complete = with_nothing<&http1::on_head>;
      made.on_body = with_text<&http1::on_body>;
      made.on_message_complete = with_nothing<&http1::on_end>;
      return made;
    }();
    return all;
  }

  void on_url(std::string_view part) { now_.url += part; }
  void on_name(std::string_view part) {
    end_header();
    now_.name += part;
  }
  void on_value(std::string_view part) {
    (now_.value ? *now_.value : now_.value.emplace()) += part;
  }
  void end_header() {
    if (!now_.value) return;
    const std::string name = absl::AsciiStrToLower(std::exchange(now_.name, {}));
    if (name == "expect")
      now_.expects_continue = absl::EqualsIgnoreCase(*now_.value, "100-continue");
    if (name != "content-type") now_.head.add_header(name, *now_.value);
    now_.value.reset();
  }
  void on_head() {
    end_header();
    now_.head.add_header(":method", http_method_str(static_cast<http_method>(parser_.method)));
    now_.head.add_header(":path", now_.url);
    now_.served = open_(now_.head, wake_);
    const bool is_1_1 = parser_.http_major == 1 && parser_.http_minor > 0;
    now_.is_chunked = now_.served->is_stream() && is_1_1;
    is_last_ = is_last_ || !is_1_1 || http_should_keep_alive(&parser_) == 0;
    if (now_.expects_continue && is_1_1) own_output_ = "HTTP/1.1 100 Continue\r\n\r\n";
  }
  void on_body(std::string_view part) { now_.served->add_input(part); }
  void on_end() {
    now_.is_read = true;
    now_.served->end_input();
    http_parser_pause(&parser_, 1);
  }

  void refuse(const char* why) {
    is_over_ = is_last_ = true;
    const std::string body =
        json_error(absl::InvalidArgumentError(absl::StrCat("malformed HTTP: ", why)), false);
    now_.is_chunked = false;
    now_.served.reset();
    if (!now_.has_headers_out) own_output_ = headers(HTTP_STATUS_BAD_REQUEST, body.size()) + body;
  }

  [[nodiscard]] std::string headers(int status, std::optional<std::size_t> length) const {
    return absl::StrCat(
        "HTTP/1.1 ",
        status,
        " ",
        http_status_str(static_cast<http_status>(status)),
        "\r\nContent-Type: application/json\r\n",
        is_last_ ? "Connection: close\r\n" : "",
        now_.is_chunked ? "Transfer-Encoding: chunked\r\n" : "",
        length ? absl::StrCat("Content-Length: ", *length, "\r\n") : "",
        "\r\n");
  }

  // True if all of it is written. Each message of a stream is one chunk: some clients rely on that.
  bool write_response(std::string& output) {
    call& c = *now_.served;
    if (now_.is_answered || (c.output().empty() && !c.end())) return now_.is_answered;
    if (!std::exchange(now_.has_headers_out, true)) {
      output +=
          headers(c.http_status(), c.is_stream() ? std::nullopt : std::optional{c.output().size()});
    }
    while (!c.output().empty() && output.size() < write_bytes) {
      if (now_.is_chunked && !is_in_chunk_)
        absl::StrAppend(&output, absl::Hex(c.output().size()), "\r\n");
      const std::string_view part = c.output().substr(0, write_bytes);
      is_in_chunk_ = part.size() < c.output().size();
      if (now_.head.method != "HEAD") output += part;
      if (now_.is_chunked && !is_in_chunk_) output += "\r\n";
      c.consume_output(part.size());
    }
    now_.is_answered = c.end() && c.output().empty();
    if (now_.is_answered && now_.is_chunked) output += "0\r\n\r\n";
    return now_.is_answered;
  }

  // The rest of a refused request is read first: otherwise its client might never see the answer.
  bool begin_next() {
    if (!now_.is_read) return false;
    now_ = {};
    is_first_ = false;
    is_over_ = is_last_;
    http_parser_init(&parser_, HTTP_REQUEST);
    read(std::exchange(pipelined_, {}));
    return true;
  }

  const call_opener open_;
  const std::function<void()> wake_;
  http_parser parser_{};
  exchange now_;
  std::string pipelined_;
  std::string own_output_;
  bool is_in_chunk_ = false;
  bool is_first_ = true;
  bool is_last_ = false;
  bool is_over_ = false;
};

}  // namespace

std::unique_ptr<http_protocol> serve_http1(call_opener open, std::function<void()> wake) {
  return std::make_unique<http1>(std::move(open), std::move(wake));
}

}  // namespace atomix::tools::etcd
