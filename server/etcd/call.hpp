// SPDX-License-Identifier: Apache-2.0
/// \file One call of a client, between its connection and the services. All runs on one thread.
#pragma once

#include "server/etcd/encoded_response.hpp"
#include "server/etcd/encoding.hpp"
#include "server/http/exchange.hpp"

#include <array>
#include <functional>
#include <limits>
#include <list>
#include <memory>
#include <optional>

namespace atomix::server::etcd {

class call;

using http::caller;

/// All open calls of a member.
struct call_list {
  std::list<call*> all;
  std::size_t held_bytes = 0;
  std::uint64_t now_ms = 0;
  std::size_t message_bytes_max = 2U << 20U;  ///< of a request
  std::size_t unread_bytes_max = 1U << 20U;   ///< the most unread output of one call
};

/// Counts the calls of one method: how many started, and how many ended with each status code.
struct call_counts {
  std::uint64_t started = 0;
  std::array<std::uint64_t, 17> ended = {};
};

/// In whose name a call runs.
struct identity {
  enum class proof : std::uint8_t { not_needed, none, certificate, token };

  proof by = proof::not_needed;
  std::string principal = {};  ///< the name in the cluster; empty if the cluster has no TLS
  std::string user = {};       ///< `user` and `salt` are set only for a token
  std::string salt = {};
};

/// What the headers of a request say.
struct call_head {
  std::string method;
  std::string path;
  encoding body = encoding::json;
  bool requires_leader = false;
  bool is_from_browser = false;
  bool is_serializable = false;  ///< the parameter `serializable` of /health
  std::optional<std::uint64_t> timeout_ms = {};
  bool ignores_space = false;  ///< the parameter `exclude=NOSPACE` of /health
  std::string token = {};

  [[nodiscard]] static call_head from(const http::request_head& headers);
};

/// Serves the requests of one call, which owns it.
class call_handler {
 public:
  call_handler() = default;
  call_handler(const call_handler&) = delete;
  call_handler& operator=(const call_handler&) = delete;
  virtual ~call_handler() = default;

  /// Returns the message into which the next request is parsed.
  [[nodiscard]] virtual message& request() = 0;
  virtual void on_request() = 0;
  virtual void on_last_request() {}
  /// Called when `has_room` of the call becomes true again.
  virtual void on_room() {}
};

class call final : public http::exchange, public std::enable_shared_from_this<call> {
 public:
  /// `on_output` is called for each response and for the end. It must not call into this object.
  call(call_list& list, caller& from, const call_head& head, std::function<void()> on_output);
  call(const call&) = delete;
  call& operator=(const call&) = delete;
  ~call() override;

  // The interface for the connection.

  void add_input(std::string_view bytes) override;
  void end_input() override;
  [[nodiscard]] std::string_view output() const override;
  [[nodiscard]] std::size_t message_bytes() const override {
    return output_.empty() ? 0 : output_.front().size();
  }
  void consume_output(std::size_t bytes) override;
  [[nodiscard]] bool has_ended() const override { return end_.has_value(); }
  [[nodiscard]] bool is_stream() const override { return is_stream_; }
  [[nodiscard]] int status() const override {
    return encoding_ == encoding::grpc ? 200 : http_status_;
  }
  [[nodiscard]] std::span<const http::header> headers() const override;
  [[nodiscard]] trailer_list trailers() const override;
  /// Returns the final status, if the call has ended. It is sent after all output.
  [[nodiscard]] const std::optional<absl::Status>& end() const { return end_; }

  // The interface for the services. These functions do nothing after the call has ended.

  /// Sets the handler. The call buffers its input until then, and passes it on now.
  void serve_by(std::shared_ptr<call_handler> handler, bool is_stream);
  /// Ignores all input after the first `bytes`. A request that is not complete by then counts as
  /// empty. Requires: no input has arrived yet.
  void read_at_most(std::size_t bytes) { input_room_ = bytes; }
  void send(const message& response);
  /// Requires: `response` has the encoding that `body` returns.
  void send(encoded_response response);
  /// Sends the whole answer as plain text.
  void send_text(int status, std::string text);
  void finish(const absl::Status& status);
  /// Finishes a call whose request may still be on its way. In JSON it waits a moment for that:
  /// over HTTP/2, curl drops an answer that comes earlier.
  void refuse(const absl::Status& why);
  /// Sets the HTTP status of a JSON response.
  void set_http_status(int status) { http_status_ = status; }
  /// Whether the client keeps up with the responses, so that more may be sent.
  [[nodiscard]] bool has_room() const;
  /// Counts memory that the handler holds, or has freed.
  void hold(std::ptrdiff_t bytes);
  /// Returns `bytes` for sharing between calls. They count once as held memory, until the last
  /// owner drops them.
  [[nodiscard]] std::shared_ptr<const std::string> hold_for_all(std::string bytes);
  /// Calls `act` once if the call is still open after the delay. Replaces an earlier function.
  void if_late(std::uint64_t delay_ms, std::function<void()> act);
  /// Makes the call fail unless the cluster answers within seven seconds. False removes this
  /// deadline.
  void await_cluster(bool is_so = true);
  /// Whether the call waits for other clients, such as the holder of a lock, without a deadline of
  /// the server.
  [[nodiscard]] bool may_wait_for_ever() const;
  void check_deadlines(bool has_leader);
  /// Notes that the connection renews a lease now. Returns the time since its last renewal; 0 for
  /// its first one.
  [[nodiscard]] std::uint64_t note_renewal() {
    return list_.now_ms - std::exchange(from_.renewed_ms, list_.now_ms).value_or(list_.now_ms);
  }
  [[nodiscard]] encoding body() const { return encoding_; }
  [[nodiscard]] const caller& connection() const { return from_; }
  [[nodiscard]] const identity& who() const { return who_; }
  [[nodiscard]] const std::string& principal() const { return who_.principal; }
  void run_as(identity who) { who_ = std::move(who); }
  /// `counts` outlives the call.
  void count_in(call_counts& counts);

 private:
  void add_output(encoded_response response);
  void drop_oldest_output();
  void dispatch();
  void keep_input(std::string_view bytes);
  void read_input(std::string_view bytes);

  call_list& list_;
  caller& from_;
  const std::list<call*>::iterator place_;
  const std::function<void()> on_output_;
  const encoding encoding_;
  const bool requires_leader_;
  const std::uint64_t client_deadline_ms_;
  std::uint64_t deadline_ms_;
  std::uint64_t late_ms_ = 0;
  std::function<void()> if_late_;
  message_reader reader_;
  identity who_;
  call_counts* counts_ = nullptr;
  std::string early_input_;  // input that arrived before the handler was set
  std::size_t input_room_ = std::numeric_limits<std::size_t>::max();
  bool has_input_ended_ = false;
  absl::Status refusal_;  // an error to send once the input has ended
  bool is_stream_ = false;
  bool has_request_ = false;
  int http_status_ = 0;
  bool is_text_ = false;
  std::list<encoded_response> output_;
  std::size_t output_bytes_ = 0;
  std::ptrdiff_t held_bytes_ = 0;
  std::optional<absl::Status> end_;
  std::shared_ptr<call_handler> handler_;
};

/// The header of JSON responses.
inline constexpr http::header json_type{"content-type", "application/json"};

}  // namespace atomix::server::etcd
