// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/list_store.hpp"

#include "sim/service/etcd/port_methods.hpp"
#include "sim/service/etcd/simulated_port.hpp"

#include "resources/handle/forwarding_invoker.hpp"
#include "resources/store/store.hpp"

#include <google/protobuf/util/json_util.h>
#include <httplib.h>

#include <csignal>
#include <future>

namespace atomix::simulated_etcd {
namespace {

class renaming_session final : public resources::forwarding_invoker {
 public:
  renaming_session(std::shared_ptr<invoker> session, std::string name)
      : forwarding_invoker(std::move(session)), name_(std::move(name)) {}

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    inner()->withdrawable_command(renamed(resource), std::move(operation), std::move(done), how);
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    inner()->query(renamed(resource), std::move(operation), level, std::move(done));
  }

 private:
  [[nodiscard]] resource_name renamed(resource_name resource) const {
    if (resource.name == server::etcd::store_name) resource.name = name_;
    return resource;
  }

  std::string name_;
};

class client_store final : public list_store {
 public:
  client_store(const std::shared_ptr<invoker>& session, const std::string& name)
      : store_(session, name) {}

  void run(const list_request& request, receiver done) override {
    store_txn<> txn = store_.txn();
    for (const auto& [key, revision] : request.unchanged)
      txn.when(stored_key(key).modified() == revision);
    for (const auto& [key, value] : request.steps)
      value ? txn.put(key, *value) : txn.get(key);
    txn.commit().then([done = std::move(done)](const absl::StatusOr<txn_result<>>& result) {
      if (!result.ok()) return done(result.status());
      list_response response{result->succeeded, {}};
      for (const auto& entries : result->reads) {
        list_response::entry& read = response.reads.emplace_back();
        if (!entries.empty()) read = {entries.front().value, entries.front().modified};
      }
      done(response);
    });
  }

 private:
  atomix::store<> store_;
};

kv::Txn in_etcds_terms(const list_request& request) {
  kv::Txn txn;
  for (const auto& [key, revision] : request.unchanged) {
    kv::Compare& condition = *txn.add_compare();
    condition.set_key(key);
    condition.set_target(kv::Compare::MOD);
    condition.set_mod_revision(revision);
  }
  for (const auto& [key, value] : request.steps) {
    kv::Step& step = *txn.add_success();
    value ? step.mutable_request_put()->set_key(key) : step.mutable_request_range()->set_key(key);
    if (value) step.mutable_request_put()->set_value(*value);
  }
  return txn;
}

list_response from_etcds_terms(const kv::TxnResult& result) {
  list_response response{result.succeeded(), {}};
  for (const kv::StepResult& step : result.responses()) {
    if (!step.has_response_range()) continue;
    list_response::entry& read = response.reads.emplace_back();
    for (const auto& entry : step.response_range().kvs())
      read = {entry.value(), entry.mod_revision()};
  }
  return response;
}

// As for etcd's own clients, no error of the port says that a write had no effect.
class simulated_port_store final : public list_store {
 public:
  simulated_port_store(const sim::program_parts& client, std::shared_ptr<port_cluster> cluster)
      : port_(client, std::move(cluster), nullptr) {}

  void run(const list_request& request, receiver done) override {
    const auto response = std::make_shared<list_response>();
    const auto call = port_.open<kv::TxnResult>(
        rpcs::txn,
        port_.draw_terms(),
        [response](const kv::TxnResult& result, const open_call&) {
          *response = from_etcds_terms(result);
        },
        [response, done = std::move(done)](const absl::Status& how, const open_call&) {
          how.ok() ? done(*response) : done(unknown_outcome(how));
        });
    port_.send(call, rpcs::txn, in_etcds_terms(request));
    call->end_input();
  }

 private:
  simulated_port port_;
};

absl::StatusOr<list_response> post_transaction(const std::string& address, const kv::Txn& txn) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);  // the server may be killed during a write
  const tls_options& tls = ports_of_servers().tls;
  httplib::Client port{(tls.is_on() ? "https://" : "http://") + address, tls.certificate, tls.key};
  if (tls.is_on()) port.set_ca_cert_path(tls.ca);
  port.set_connection_timeout(std::chrono::seconds{1});
  port.set_read_timeout(std::chrono::seconds{2});
  std::string body;
  static_cast<void>(google::protobuf::util::MessageToJsonString(txn, &body));
  const httplib::Result answer = port.Post("/v3/kv/txn", body, "application/json");
  if (answer.error() == httplib::Error::Connection) return absl::UnavailableError("no connection");
  kv::TxnResult result;
  if (!answer || answer->status != 200
      || !google::protobuf::util::JsonStringToMessage(answer->body, &result).ok())
    return unknown_outcome(absl::UnavailableError(answer ? answer->body : "no answer"));
  return from_etcds_terms(result);
}

// The call blocks, so it has a thread of its own, and the client's world polls for its end.
class real_port_store final : public list_store {
 public:
  explicit real_port_store(const sim::program_parts& client)
      : world_(client.at),
        process_(client.process),
        rng_(client.at.rng_for("ports of " + client.client)) {}

  void run(const list_request& request, receiver done) override {
    const auto& all = ports_of_servers().addresses;
    const auto server = std::next(all.begin(), static_cast<std::ptrdiff_t>(rng_.below(all.size())));
    running_ =
        std::async(std::launch::async, post_transaction, server->second, in_etcds_terms(request));
    poll(std::move(done));
  }

 private:
  void poll(receiver done) {
    if (running_.wait_for(std::chrono::seconds{0}) == std::future_status::ready)
      return done(running_.get());
    world_.after(
        sim::millisecond, process_, [this, life = std::weak_ptr{life_}, done = std::move(done)] {
          if (!life.expired()) poll(done);
        });
  }

  sim::world& world_;
  sim::process_id process_;
  prng rng_;
  std::future<absl::StatusOr<list_response>> running_;
  std::shared_ptr<bool> life_ = std::make_shared<bool>();
};

}  // namespace

real_ports& ports_of_servers() {
  static real_ports all;
  return all;
}

std::shared_ptr<invoker> with_other_store(std::shared_ptr<invoker> session, std::string name) {
  return std::make_shared<renaming_session>(std::move(session), std::move(name));
}

std::unique_ptr<list_store> store_of_client(
    const std::shared_ptr<invoker>& session, const std::string& name) {
  return std::make_unique<client_store>(session, name);
}

std::unique_ptr<list_store> store_of_simulated_port(
    const sim::program_parts& client,
    std::shared_ptr<invoker> session,
    std::function<bool()> is_connected) {
  return std::make_unique<simulated_port_store>(
      client, std::make_shared<port_cluster>(client, std::move(session), std::move(is_connected)));
}

std::unique_ptr<list_store> store_of_real_ports(const sim::program_parts& client) {
  return std::make_unique<real_port_store>(client);
}

}  // namespace atomix::simulated_etcd
