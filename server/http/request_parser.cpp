// SPDX-License-Identifier: Apache-2.0
#include "server/http/request_parser.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

#ifdef ATOMIX_HAS_LLHTTP
#include <llhttp.h>
#else
#include <http_parser.h>
#endif

namespace atomix::server::http {
namespace {

using reader = request_parser::reader;

#ifdef ATOMIX_HAS_LLHTTP
using library_parser = llhttp_t;
using library_settings = llhttp_settings_t;

void start(library_parser& parser, const library_settings& settings) {
  llhttp_init(&parser, HTTP_REQUEST, &settings);
  llhttp_set_lenient_optional_cr_before_lf(&parser, 1);  // accepts requests typed by hand
}

int pause(library_parser& /*parser*/) {
  return HPE_PAUSED;
}

absl::StatusOr<std::size_t> execute(
    library_parser& parser, const library_settings& /*settings*/, std::string_view bytes) {
  const llhttp_errno_t error = llhttp_execute(&parser, bytes.data(), bytes.size());
  if (error == HPE_OK) return bytes.size();
  if (error != HPE_PAUSED) return absl::InvalidArgumentError(llhttp_get_error_reason(&parser));
  return static_cast<std::size_t>(llhttp_get_error_pos(&parser) - bytes.data());
}

const char* method_of(const library_parser& parser) {
  return llhttp_method_name(static_cast<llhttp_method_t>(parser.method));
}

constexpr auto should_keep_alive = llhttp_should_keep_alive;
#else
using library_parser = http_parser;
using library_settings = http_parser_settings;

void start(library_parser& parser, const library_settings& /*settings*/) {
  http_parser_init(&parser, HTTP_REQUEST);
}

int pause(library_parser& parser) {
  http_parser_pause(&parser, 1);
  return 0;
}

absl::StatusOr<std::size_t> execute(
    library_parser& parser, const library_settings& settings, std::string_view bytes) {
  const std::size_t size = http_parser_execute(&parser, &settings, bytes.data(), bytes.size());
  const auto error = static_cast<http_errno>(parser.http_errno);
  if (error == HPE_OK || error == HPE_PAUSED) return size;
  return absl::InvalidArgumentError(http_errno_description(error));
}

const char* method_of(const library_parser& parser) {
  return http_method_str(static_cast<http_method>(parser.method));
}

constexpr auto should_keep_alive = http_should_keep_alive;
#endif

template <void (reader::*Method)(std::string_view)>
int pass_text(library_parser* parser, const char* at, std::size_t size) {
  (static_cast<reader*>(parser->data)->*Method)({at, size});
  return 0;
}

library_settings make_settings() {
  library_settings made{};
  made.on_url = pass_text<&reader::on_url>;
  made.on_header_field = pass_text<&reader::on_name>;
  made.on_header_value = pass_text<&reader::on_value>;
  made.on_body = pass_text<&reader::on_body>;
  made.on_headers_complete = [](library_parser* parser) {
    static_cast<reader*>(parser->data)->on_head();
    return 0;
  };
  made.on_message_complete = [](library_parser* parser) {
    static_cast<reader*>(parser->data)->on_end();
    return pause(*parser);
  };
  return made;
}

const library_settings& settings() {
  static const library_settings all = make_settings();
  return all;
}

}  // namespace

struct request_parser::state {
  library_parser parser{};
  char last = '\n';       // the last character of the request line so far
  bool has_text = false;  // empty lines may come first
  bool has_line = false;

  // llhttp misreads a request line that ends without a carriage return, so this adds one.
  absl::StatusOr<std::size_t> read_request_line(std::string_view bytes) {
    if (const std::string_view text = bytes.substr(0, bytes.find('\n')); !text.empty()) {
      has_text = has_text || text != "\r";
      last = text.back();
      return execute(parser, settings(), text);
    }
    has_line = has_text;
    auto size = execute(parser, settings(), std::exchange(last, '\n') == '\r' ? "\n" : "\r\n");
    if (size.ok()) size = std::size_t{1};
    return size;
  }
};

request_parser::request_parser(reader& to) : reader_(to), state_(std::make_unique<state>()) {
  restart();
}

request_parser::~request_parser() = default;

void request_parser::restart() {
  *state_ = {};
  start(state_->parser, settings());
  state_->parser.data = &reader_;
}

absl::StatusOr<std::size_t> request_parser::read(std::string_view bytes) {
  auto size = state_->has_line ? execute(state_->parser, settings(), bytes)
                               : state_->read_request_line(bytes);
  if (size.ok()) return size;
  return absl::InvalidArgumentError(absl::StrCat("malformed HTTP: ", size.status().message()));
}

std::string_view request_parser::method() const {
  return method_of(state_->parser);
}

bool request_parser::is_version_1_1() const {
  return state_->parser.http_major == 1 && state_->parser.http_minor > 0;
}

bool request_parser::keeps_alive() const {
  return should_keep_alive(&state_->parser) != 0;
}

}  // namespace atomix::server::http
