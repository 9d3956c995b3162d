// SPDX-License-Identifier: Apache-2.0
/// \file Reads requests of HTTP/1: with llhttp where that is installed, else with http-parser.
#pragma once

#include <absl/status/statusor.h>

#include <cstddef>
#include <memory>
#include <string_view>

namespace atomix::server::http {

class request_parser {
 public:
  /// Gets the parts of a request. Each text may come in pieces.
  class reader {
   public:
    reader() = default;
    reader(const reader&) = delete;
    reader& operator=(const reader&) = delete;
    virtual ~reader() = default;

    virtual void on_url(std::string_view piece) = 0;
    virtual void on_name(std::string_view piece) = 0;
    virtual void on_value(std::string_view piece) = 0;
    virtual void on_head() = 0;
    virtual void on_body(std::string_view piece) = 0;
    virtual void on_end() = 0;
  };

  explicit request_parser(reader& to);
  request_parser(const request_parser&) = delete;
  request_parser& operator=(const request_parser&) = delete;
  ~request_parser();

  /// Returns the number of bytes consumed. It stops at the end of a request.
  /// Requires: `bytes` is not empty.
  /// Errors: invalid_argument – what is malformed.
  [[nodiscard]] absl::StatusOr<std::size_t> read(std::string_view bytes);
  /// Prepares for the next request.
  void restart();

  // These are valid from `reader::on_head` on.

  [[nodiscard]] std::string_view method() const;
  [[nodiscard]] bool is_version_1_1() const;
  [[nodiscard]] bool keeps_alive() const;

 private:
  struct state;
  reader& reader_;
  std::unique_ptr<state> state_;
};

}  // namespace atomix::server::http
