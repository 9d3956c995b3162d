// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/specified_requests.hpp"

#include "resources/semaphore/machine.hpp"

namespace atomix::sim {
namespace {

namespace semaphore_proto = resources::semaphore::proto;

class semaphore_specification final
    : public specified_requests<semaphore_specification, resources::semaphore::machine> {
 public:
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(semaphore_proto::GetState{});
  }

 private:
  friend specification_of;
  using undo = resources::op_list<waiting_proto::Withdraw, waiting_proto::Release>;
  using undo_since_1 = resources::op_list<semaphore_proto::Prune>;
  using specified_requests::apply;
  using specified_requests::ask;
  static constexpr std::uint64_t most = 1'000'000'000;

  specified_answer apply(session_id from, const semaphore_proto::Acquire& m) {
    make_temporary_if(m.temporary());
    return ask_for_permits(from, m);
  }
  specified_answer apply(session_id from, const semaphore_proto::AcquireOfTotal& m) {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    make_temporary();
    if (m.total() < 1 || m.total() > most) return refused(absl::StatusCode::kInvalidArgument);
    if (holds_nothing()) permits_ = m.total();
    if (permits_ != m.total()) return refused(absl::StatusCode::kFailedPrecondition);
    return ask_for_permits(from, m);
  }
  specified_answer apply(session_id, const semaphore_proto::Prune&) {
    return prune<waiting_proto::Answer>();
  }
  template <class Command>
  specified_answer ask_for_permits(session_id from, const Command& m) {
    if (m.permits() < 1 || m.permits() > most) return refused(absl::StatusCode::kInvalidArgument);
    if (can_never_get(m.permits())) return refused(absl::StatusCode::kFailedPrecondition);
    return acquire(from, m, m.permits());
  }
  specified_answer apply(session_id, const semaphore_proto::SetPermits& m) {
    if (m.permits() > most) return refused(absl::StatusCode::kInvalidArgument);
    permits_ = m.permits();
    was_set_ = true;
    end_if(waiting_proto::Ended::TOO_LARGE, [this](const request& r) {
      return !r.holds && can_never_get(r.amount);
    });
    return {};
  }
  [[nodiscard]] specified_answer ask(const semaphore_proto::GetState&) const {
    semaphore_proto::State reply;
    reply.set_permits(permits_);
    reply.set_held(held());
    reply.set_waiting(waiting());
    return with(reply);
  }

  [[nodiscard]] bool has_room_for(std::uint64_t amount) const override {
    return held() + amount <= permits_;
  }
  [[nodiscard]] bool can_never_get(std::uint64_t amount) const {
    return 0 < permits_ && permits_ < amount;
  }
  [[nodiscard]] std::uint64_t held() const {
    return sum([](const request& r) { return r.holds ? r.amount : 0; });
  }
  [[nodiscard]] bool holds_nothing() const override { return !was_set_ && held() + waiting() == 0; }
  // Version 0 remembers only the total.
  void on_upgrade(resources::type_version before) override {
    if (before == 0 && permits_ == 1) was_set_ = false;
  }

  std::uint64_t permits_ = 1;
  bool was_set_ = false;
};

}  // namespace

std::unique_ptr<specification> specify_semaphore() {
  return std::make_unique<semaphore_specification>();
}

}  // namespace atomix::sim
