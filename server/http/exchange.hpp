// SPDX-License-Identifier: Apache-2.0
/// \file One request and its response, between a connection and the service of its port.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::server::http {

struct header {
  std::string_view name;
  std::string_view value;
};

/// The headers of a request. The method and the path are among them, as in HTTP/2.
class request_head {
 public:
  explicit request_head(bool is_http2) : is_http2_(is_http2) {}

  /// Removes all headers, and keeps the memory for the next request.
  void clear();
  /// Stores the name in lower case.
  void add(std::string_view name, std::string_view value);

  /// Returns the value of the last header of that name. Requires: `name` is in lower case.
  [[nodiscard]] std::optional<std::string_view> find(std::string_view name) const;
  [[nodiscard]] std::string_view method() const { return find(":method").value_or(""); }
  [[nodiscard]] bool is_http2() const { return is_http2_; }
  /// Returns the path without the query.
  [[nodiscard]] std::string_view path() const;
  /// Returns the value of this parameter of the query, which may be empty. It is not decoded.
  [[nodiscard]] std::optional<std::string_view> parameter(std::string_view name) const;
  /// Returns the size of the headers as HTTP/1.1 writes them.
  [[nodiscard]] std::size_t bytes() const { return text_.size() + (4 * sizes_.size()); }

 private:
  bool is_http2_;
  std::string text_;                                        // all names and values
  std::vector<std::pair<std::size_t, std::size_t>> sizes_;  // of each name and its value
};

/// The principal of a client without a certificate, on a port with TLS. No certificate has such a
/// name, so no access rule admits it.
inline constexpr std::string_view no_certificate{"\0", 1};

/// What the exchanges of one connection share. It outlives them.
struct caller {
  std::string principal;        ///< empty on a port without TLS
  std::size_t held_bytes = 0;   ///< bytes of requests and unread responses
  std::uint64_t active_ms = 0;  ///< when the client last made a request, or took output
  bool is_private = false;      ///< the client uses TLS, or is on this host
  std::optional<std::uint64_t> renewed_ms = {};  ///< when it last renewed a lease on etcd's port
};

/// The connection owns an exchange, and destroys it when it is over or the client has gone.
class exchange {
 public:
  using trailer_list = std::vector<std::pair<std::string_view, std::string>>;

  exchange() = default;
  exchange(const exchange&) = delete;
  exchange& operator=(const exchange&) = delete;
  virtual ~exchange() = default;

  /// Takes a part of the request's body.
  virtual void add_input(std::string_view bytes) = 0;
  virtual void end_input() = 0;

  /// Returns the next bytes of the oldest unsent message; empty if there is none.
  [[nodiscard]] virtual std::string_view output() const = 0;
  /// Returns the size of the unsent rest of that message.
  [[nodiscard]] virtual std::size_t message_bytes() const { return output().size(); }
  /// Requires: `bytes <= output().size()`.
  virtual void consume_output(std::size_t bytes) = 0;
  /// Whether the output is complete.
  [[nodiscard]] virtual bool has_ended() const = 0;
  /// Whether the response may have several messages, so its length is not known.
  [[nodiscard]] virtual bool is_stream() const = 0;

  /// Requires: there is output, or the exchange has ended.
  [[nodiscard]] virtual int status() const = 0;
  /// Requires: as `status`.
  [[nodiscard]] virtual std::span<const header> headers() const = 0;
  /// Only HTTP/2 sends trailers. Requires: the exchange has ended.
  [[nodiscard]] virtual trailer_list trailers() const { return {}; }
};

/// A whole response. The texts of its headers are constants.
struct response {
  int status = 200;
  std::vector<header> headers;
  std::string body;
};

/// An exchange that ignores the request's body, and has one `response`.
class single_exchange final : public exchange {
 public:
  /// Requires: the exchange has no answer yet.
  void answer(response whole) {
    response_ = std::move(whole);
    has_answer_ = true;
  }

  void add_input(std::string_view /*bytes*/) override {}
  void end_input() override {}
  [[nodiscard]] std::string_view output() const override {
    return std::string_view{response_.body}.substr(consumed_);
  }
  void consume_output(std::size_t bytes) override { consumed_ += bytes; }
  [[nodiscard]] bool has_ended() const override { return has_answer_; }
  [[nodiscard]] bool is_stream() const override { return false; }
  [[nodiscard]] int status() const override { return response_.status; }
  [[nodiscard]] std::span<const header> headers() const override { return response_.headers; }

 private:
  response response_;
  std::size_t consumed_ = 0;
  bool has_answer_ = false;
};

/// What a port serves. All calls come from the port's thread.
class service {
 public:
  service() = default;
  service(const service&) = delete;
  service& operator=(const service&) = delete;
  virtual ~service() = default;

  /// Returns the exchange for a request, which may have ended already. The exchange calls
  /// `on_output` for each message and for its end; that function must not call into the exchange.
  [[nodiscard]] virtual std::shared_ptr<exchange> open(
      caller& from, const request_head& head, std::function<void()> on_output) = 0;
  /// Returns the response to a request that the server itself refuses.
  [[nodiscard]] virtual response refusal(int status, const absl::Status& why) const = 0;
  /// Returns the sum of `caller::held_bytes`.
  [[nodiscard]] virtual std::size_t held_bytes() const { return 0; }
};

}  // namespace atomix::server::http
