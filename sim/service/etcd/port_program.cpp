// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/port_program.hpp"

#include "sim/service/etcd/list_store.hpp"
#include "sim/service/etcd/port_client.hpp"
#include "sim/service/workload/catalog.hpp"

namespace atomix::simulated_etcd {
namespace {

// The port lives from the first operation until its session ends, or the last check does.
class port_program final : public sim::program {
 public:
  port_program(sim::program_parts p, sim::client_holdings& holdings, request_observer observer)
      : program(std::move(p)), holdings_(holdings), observer_(std::move(observer)) {
    parts().claim = [this, claim = parts().claim](sim::store_claim made) {
      made.store = store_;
      claim(std::move(made));
    };
  }

  [[nodiscard]] std::string_view name() const override { return "etcd"; }
  void bind(const std::shared_ptr<invoker>& session) override {
    end_client();
    session_ = store_ == server::etcd::store_name ? session : with_other_store(session, store_);
  }
  void unbind() override {
    client_.reset();
    session_.reset();
  }

 private:
  void operate() override {
    if (!client_) {
      auto cluster =
          std::make_shared<port_cluster>(parts(), session_, [this] { return connected(); });
      client_.emplace(
          parts(), holdings_, std::move(cluster), observer_, [this](const auto& how) { end(how); });
    }
    client_->operate(parts().rng);
  }
  void read_outcome() override { client_ ? client_->wind_up() : finished(absl::OkStatus()); }

  // The port has a deadline of its own, so its errors say nothing about the session.
  void end(const absl::Status& how) {
    if (looks() && how.ok()) at().after(0, parts().process, [this] { client_.reset(); });
    finished(how.ok() ? how : absl::FailedPreconditionError(how.message()));
  }
  void end_client() {
    client_.reset();
    if (under_way()) finished(absl::FailedPreconditionError("the session has ended"));
  }

  sim::client_holdings& holdings_;
  const request_observer observer_;
  // The store of real ports has lists, which these random calls would delete.
  const std::string store_ =
      ports_of_servers().addresses.empty() ? server::etcd::store_name : "other etcd";
  std::shared_ptr<invoker> session_;
  std::optional<port_client> client_;
};

}  // namespace

void add_port_program() {
  add_observed_port_program(nullptr);
}

void add_observed_port_program(request_observer observer) {
  sim::add_to_catalog(
      "etcd",
      [observer = std::move(observer)](sim::program_parts parts, sim::client_holdings& holdings) {
        return std::make_unique<port_program>(std::move(parts), holdings, observer);
      });
}

}  // namespace atomix::simulated_etcd
