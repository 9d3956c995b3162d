// SPDX-License-Identifier: Apache-2.0
/// \file The services of etcd's port on the session of a simulated client, and calls to them. It
/// checks what holds for all calls: their headers, deadlines and memory.
#pragma once

#include "server/etcd/front_end.hpp"
#include "sim/service/etcd/port_call.hpp"
#include "sim/service/etcd/port_cluster.hpp"
#include "sim/service/etcd/port_program.hpp"

#include <list>

namespace atomix::simulated_etcd {

/// A call, with what has happened meanwhile.
struct open_call : port_call {
  using port_call::port_call;

  /// The call's operations on the store; null for streams.
  std::shared_ptr<const store_exchanges> exchanges;
  port_knowledge at_start;
  std::optional<port_knowledge> at_output;  ///< the port's knowledge at the last output

  [[nodiscard]] std::uint64_t duration_ms() const {
    return at_output.value_or(at_start).clock_ms - at_start.clock_ms;
  }
  /// Whether the port need not wait for the leader any longer.
  [[nodiscard]] bool is_late() const {
    return !at_start.reaches_leader || duration_ms() > port_cluster::election_timeout_ms;
  }
};

/// Receivers run in events of their own, and not after the port is destroyed.
class simulated_port {
 public:
  using call = std::shared_ptr<open_call>;
  using on_end = std::function<void(const absl::Status&, const open_call&)>;
  static constexpr std::uint64_t answer_ms_max = 7'000;

  simulated_port(
      const sim::program_parts& client,
      std::shared_ptr<port_cluster> cluster,
      request_observer observer);
  simulated_port(const simulated_port&) = delete;
  simulated_port& operator=(const simulated_port&) = delete;
  ~simulated_port();

  [[nodiscard]] call_terms draw_terms();
  template <class Response>
  [[nodiscard]] call open(
      const rpc& method,
      call_terms terms,
      std::function<void(const Response&, const open_call&)> use,
      on_end ended) {
    const auto response = std::make_shared<Response>();
    const auto take = [response, use = std::move(use)](const open_call& c) {
      use(*response, c);
    };
    return open(method, std::move(terms), {response, take, std::move(ended)});
  }
  /// `use` gets the HTTP status and the body.
  void probe(
      const char* path, const std::function<void(int, const std::string&, const open_call&)>& use);
  void send(const call& to, const rpc& method, const server::etcd::message& request) const;
  /// Cancels a call. Its receivers are not called any more.
  void cancel(const call& gone);
  /// Makes the client take no responses of the call `slow` for `time`.
  void stop_reading(const call& slow, sim::sim_duration time);
  /// Whether the client has taken its responses during the last `time`.
  [[nodiscard]] bool has_read(const call& stream, sim::sim_duration time) const;

  /// Adds a claim about the store, which is judged after the run.
  void claim(sim::fault_finder find_fault) const;
  [[nodiscard]] port_cluster& cluster() const { return *cluster_; }
  [[nodiscard]] const server::etcd::service_limits& limits() const { return limits_; }
  void after(sim::sim_duration delay, std::function<void()> then) const {
    cluster_->after(delay, std::move(then));
  }
  [[nodiscard]] sim::sim_time now() const { return cluster_->now(); }
  void require(bool holds, const std::string& otherwise) const {
    cluster_->require(holds, otherwise);
  }

 private:
  struct receivers {
    std::shared_ptr<server::etcd::message> response;  // null: the body is kept as it is
    std::function<void(const open_call&)> use;
    on_end ended;
  };
  struct reader {
    call opened;
    receivers to;
    sim::sim_time reads_from = 0;
    std::size_t responses = 0;
  };

  [[nodiscard]] call open(const rpc& method, call_terms terms, receivers to);
  void tick();
  void check_deadlines(const open_call& c) const;
  void read_soon();
  void read(reader& from);
  void check_header(const server::etcd::message& response) const;

  const std::shared_ptr<port_cluster> cluster_;
  const sim::claim_sink claims_;
  const std::string client_;
  const request_observer observer_;
  prng noise_;
  const server::etcd::service_limits limits_;
  server::etcd::front_end services_;
  server::etcd::caller named_{port_cluster::principal};
  server::etcd::caller nameless_{std::string{server::http::no_certificate}, 0, 0, true};
  bool will_read_ = false;
  std::list<std::shared_ptr<reader>> open_;
};

}  // namespace atomix::simulated_etcd
