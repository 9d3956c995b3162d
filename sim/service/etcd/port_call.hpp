// SPDX-License-Identifier: Apache-2.0
/// \file The client's side of one call to etcd's port, in gRPC or JSON. It shares no code with the
/// port's encoding.
#pragma once

#include "server/http/exchange.hpp"

#include "raft/base/prng.hpp"

#include <absl/status/statusor.h>
#include <google/protobuf/message.h>

#include <memory>
#include <optional>
#include <string>

namespace atomix::simulated_etcd {

struct rpc {
  const char* grpc_path = nullptr;
  const char* json_path = nullptr;  ///< the path after "/v3/"; null: only gRPC
  bool streams = false;             ///< the method streams its responses
};

struct call_terms {
  bool is_json = false;
  bool requires_leader = false;
  std::optional<std::uint64_t> timeout_ms = {};
  bool has_certificate = true;
  std::string token = {};
  bool is_from_browser = false;
  bool is_get = false;
  bool has_one_step = false;  ///< so the cluster has seven seconds for it
};

class port_call {
 public:
  /// `noise` chooses among equal forms, and cuts the bytes into pieces.
  port_call(const rpc& method, call_terms terms, prng noise)
      : method_(method), terms_(std::move(terms)), noise_(noise) {}

  void open(
      server::http::service& port, server::http::caller& from, std::function<void()> on_output);
  void send(const google::protobuf::Message& request);
  void send_bytes(std::string_view bytes);
  void end_input();
  /// The client goes away.
  void close() { exchange_.reset(); }

  /// Takes all output.
  void receive();
  /// Returns true if `into` now holds the next response. An error says what is malformed.
  [[nodiscard]] absl::StatusOr<bool> next(google::protobuf::Message& into);
  /// Returns the output that `next` has not taken.
  [[nodiscard]] const std::string& body() const { return body_; }

  [[nodiscard]] bool is_closed() const { return exchange_ == nullptr; }
  /// Whether the port has ended the call, or the client has closed it.
  [[nodiscard]] bool has_ended() const { return is_closed() || exchange_->has_ended(); }
  /// Requires, for this and `end`: the port has ended the call, and all output was taken.
  [[nodiscard]] int http_status() const { return exchange_->status(); }
  /// Returns the call's final status. An error with the code `data_loss` says what is malformed.
  [[nodiscard]] absl::Status end() const;
  [[nodiscard]] const call_terms& terms() const { return terms_; }
  [[nodiscard]] bool streams() const { return method_.streams; }

 private:
  [[nodiscard]] std::string path();
  [[nodiscard]] absl::Status end_in_json() const;

  const rpc method_;
  const call_terms terms_;
  prng noise_;
  std::shared_ptr<server::http::exchange> exchange_;
  std::string body_;
};

}  // namespace atomix::simulated_etcd
