// SPDX-License-Identifier: Apache-2.0
/// \file How a simulated client makes a call at etcd's port, and checks how it ends.
///
/// The history compares each operation of the store with its specification. A call of one operation
/// states that operation, and how its response follows from the reply. Other calls make claims
/// about the store's revisions. Each error must have its cause, and etcd's words for it.
#pragma once

#include "sim/service/etcd/port_methods.hpp"
#include "sim/service/etcd/simulated_port.hpp"
#include "sim/service/resources/call_text.hpp"
#include "sim/service/resources/store/store_draws.hpp"

namespace atomix::simulated_etcd {

/// How a call is made, and may end.
struct expected_end {
  std::optional<call_terms> terms = {};  ///< absent: drawn
  absl::Status refusal = {};  ///< the expected error, if any. Without a text, any text matches
  /// For errors that no operation of the store has caused.
  std::function<bool(const absl::Status&, const open_call&)> explains = nullptr;
  bool has_one_step = false;
  /// The port must refuse the call, unless the leader confirms the passwords while it waits.
  bool finds_old_passwords = false;
};

/// The operation of the store that the port must send for a call.
struct relayed_operation {
  std::string operation;
  std::optional<consistency> level = {};  ///< absent: a command. Local: only if it is late
  absl::Status refusal = {};
};

template <class Command>
[[nodiscard]] relayed_operation as_command(const Command& op) {
  return {resources::encode_op<resources::store::operations::commands>(op)};
}
[[nodiscard]] kv::Header header_at(std::int64_t revision);
[[nodiscard]] api::Done done_at(std::int64_t revision);

class port_caller {
 public:
  using on_end = std::function<void(const absl::Status&)>;
  template <class Response>
  using receiver = std::function<void(const Response&, const open_call&)>;

  /// `done` is called at the end of each operation.
  port_caller(
      const sim::program_parts& client,
      sim::client_holdings& holdings,
      std::shared_ptr<port_cluster> cluster,
      request_observer observer,
      on_end done);

  /// Begins an operation, which is over after one `end`.
  void begin() { open_ends_ = 1; }
  /// The present operation needs that many further ends.
  void add_ends(std::size_t count) { open_ends_ += count; }
  void end(const absl::Status& how);
  void succeed() { end(absl::OkStatus()); }

  /// Makes a call. An error ends the operation.
  template <class Response>
  simulated_port::call ask(
      const rpc& method,
      const server::etcd::message& request,
      const receiver<Response>& use,
      const expected_end& wanted = {}) {
    const auto take = [this, use, wanted](const Response& response, const open_call& c) {
      check_end(absl::OkStatus(), c, wanted);
      if constexpr (requires { response.header(); }) note_revision(response.header().revision());
      use(response, c);
    };
    const auto opened = port_.open<Response>(method, terms_for(wanted), take, on_error(wanted));
    port_.send(opened, method, request);
    opened->end_input();
    return opened;
  }
  /// The port must send the operation, and answer with what `make` makes of its reply.
  template <class Reply, class Response, class Make>
  void relay(
      const rpc& method,
      const server::etcd::message& request,
      const relayed_operation& wanted,
      Make make,
      const std::function<void(const Response&)>& then = nullptr) {
    const std::string asked = absl::StrCat(method.grpc_path, " ", sim::as_text(request));
    const auto use = [=, this](const Response& response, const open_call& c) {
      Response got = response;
      *got.mutable_header() = header_at(response.header().revision());
      const auto is_its_reply = [&](const auto& e) {
        const auto reply = is_relayed(*e, wanted, c) ? e->template answer<Reply>() : std::nullopt;
        return reply && make(*reply).SerializeAsString() == got.SerializeAsString();
      };
      if (std::ranges::none_of(*c.exchanges, is_its_reply))
        port_.require(false, asked + " has the wrong answer " + got.ShortDebugString());
      check_fallback(wanted.level == consistency::local, c);
      then ? then(response) : succeed();
    };
    ask<Response>(method, request, use, {.refusal = wanted.refusal, .has_one_step = true});
  }

  [[nodiscard]] call_terms terms_for(const expected_end& wanted);
  [[nodiscard]] simulated_port::on_end on_error(const expected_end& wanted);
  void check_end(const absl::Status& how, const open_call& c, const expected_end& wanted) const;
  /// A serializable read of one step must not wait for the leader for long.
  void check_fallback(bool is_serializable, const open_call& c) const;
  /// For replies of the session, which outlives this client.
  template <class Use>
  [[nodiscard]] auto while_alive(Use use) const {
    return [life = port_.cluster().weak_from_this(), use = std::move(use)](const auto& reply) {
      if (!life.expired()) use(reply);
    };
  }

  /// The highest revision in any response to this client.
  [[nodiscard]] std::int64_t told() const { return told_; }
  [[nodiscard]] std::int64_t revision_told_to_anybody() const;
  /// Random operations, some of which use `lease`.
  [[nodiscard]] sim::store_draws draws(std::int64_t lease);
  [[nodiscard]] simulated_port& port() { return port_; }
  [[nodiscard]] prng& rng() { return rng_; }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::size_t number() const { return number_; }
  [[nodiscard]] bool are_clocks_trusted() const { return holdings_.clocks_trusted; }

 private:
  [[nodiscard]] static bool is_relayed(
      const store_exchange& e, const relayed_operation& wanted, const open_call& c);
  void note_revision(std::int64_t revision);

  simulated_port port_;
  sim::client_holdings& holdings_;
  const std::string name_;
  const std::size_t number_;
  const on_end done_;
  prng rng_{0};
  std::size_t open_ends_ = 0;  // of the present operation
  std::int64_t told_ = 1;
};

}  // namespace atomix::simulated_etcd
