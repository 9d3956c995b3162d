// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/specified_requests.hpp"

#include "resources/shared_lock/machine.hpp"

namespace atomix::sim {
namespace {

namespace shared_lock_proto = resources::shared_lock::proto;

class shared_lock_specification final
    : public specified_requests<shared_lock_specification, resources::shared_lock::machine> {
 public:
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(shared_lock_proto::GetState{});
  }

 private:
  friend specification_of;
  using undo =
      resources::op_list<waiting_proto::Withdraw, waiting_proto::Release, shared_lock_proto::Prune>;
  using specified_requests::apply;
  using specified_requests::ask;
  static constexpr std::uint64_t reads = 0;
  static constexpr std::uint64_t writes = 1;

  specified_answer apply(session_id from, const shared_lock_proto::Acquire& m) {
    if (m.temporary()) make_temporary();
    return acquire(from, m, m.shared() ? reads : writes);
  }
  specified_answer apply(session_id, const shared_lock_proto::Prune&) {
    if (holds_nothing()) make_temporary();
    return yes(holds_nothing());
  }
  [[nodiscard]] specified_answer ask(const shared_lock_proto::GetState&) const {
    shared_lock_proto::State reply;
    reply.set_readers(holders(reads));
    reply.set_has_writer(holders(writes) != 0);
    reply.set_waiting(waiting());
    return with(reply);
  }

  [[nodiscard]] bool has_room_for(std::uint64_t mode) const override {
    return holders(writes) == 0 && (mode == reads || holders(reads) == 0);
  }
  [[nodiscard]] bool holds_nothing() const override { return has_room_for(writes); }
  [[nodiscard]] std::uint64_t holders(std::uint64_t mode) const {
    return sum([mode](const request& r) { return r.holds && r.amount == mode; });
  }
};

}  // namespace

std::unique_ptr<specification> specify_shared_lock() {
  return std::make_unique<shared_lock_specification>();
}

}  // namespace atomix::sim
