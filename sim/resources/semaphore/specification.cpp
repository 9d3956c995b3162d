// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"
#include "sim/resources/specified_requests.hpp"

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
  using specified_requests::apply;
  using specified_requests::ask;
  static constexpr std::uint64_t most = 1'000'000'000;

  specified_answer apply(session_id from, const semaphore_proto::Acquire& m) {
    if (m.permits() < 1 || m.permits() > most) return refused(absl::StatusCode::kInvalidArgument);
    if (can_never_get(m.permits())) return refused(absl::StatusCode::kFailedPrecondition);
    return acquire(from, m, m.permits());
  }
  specified_answer apply(session_id, const semaphore_proto::SetPermits& m) {
    if (m.permits() > most) return refused(absl::StatusCode::kInvalidArgument);
    permits_ = m.permits();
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

  std::uint64_t permits_ = 1;
};

}  // namespace

std::unique_ptr<specification> specify_semaphore() {
  return std::make_unique<semaphore_specification>();
}

}  // namespace atomix::sim
