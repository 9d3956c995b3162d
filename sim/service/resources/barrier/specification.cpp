// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/specified_requests.hpp"

#include "resources/barrier/machine.hpp"

namespace atomix::sim {
namespace {

namespace barrier_proto = resources::barrier::proto;

class barrier_specification final
    : public specified_requests<barrier_specification, resources::barrier::machine> {
 public:
  void remove() override {
    end_if(waiting_proto::Ended::DELETED, is_at_latch);
    specified_requests::remove();
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(barrier_proto::GetState{});
  }

 private:
  friend specification_of;
  using undo = resources::op_list<waiting_proto::Withdraw>;
  using undo_since_1 = resources::op_list<barrier_proto::Prune>;
  using specified_requests::apply;

  static bool is_at_latch(const request& r) { return r.amount == 0; }
  static bool is_party(const request& r) { return r.amount != 0; }

  specified_answer apply(session_id from, const barrier_proto::Wait& m) {
    make_temporary_if(m.temporary());
    return count_ == 0 ? success() : wait(from, m, 0);
  }
  specified_answer apply(session_id from, const barrier_proto::Meet& m) {
    make_temporary_if(m.temporary());
    if (m.parties() < 1 || m.parties() > 40'000) return refused(absl::StatusCode::kInvalidArgument);
    if (sum(is_party) == 0) parties_ = m.parties();
    if (m.parties() != parties_) return refused(absl::StatusCode::kFailedPrecondition);
    if (sum(is_party) != parties_ - 1) return wait(from, m, 1);
    end_if(waiting_proto::Ended::SUCCEEDED, is_party);
    return success();
  }
  specified_answer apply(session_id, const barrier_proto::SetCount& m) {
    change_count(m.count());
    return {};
  }
  specified_answer apply(session_id, const barrier_proto::TrySetCount& m) {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    if (!has_changed_) return refused(absl::StatusCode::kFailedPrecondition);
    if (*has_changed_) return yes(false);
    change_count(m.count());
    return yes(true);
  }
  specified_answer apply(session_id, const barrier_proto::Prune&) {
    return prune<waiting_proto::Answer>();
  }
  specified_answer apply(session_id, const barrier_proto::CountDown&) {
    change_count(count_ == 0 ? 0 : count_ - 1);
    barrier_proto::Count reply;
    reply.set_count(count_);
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const barrier_proto::GetState&) const {
    barrier_proto::State reply;
    reply.set_count(count_);
    reply.set_waiting(sum(is_at_latch));
    reply.set_arrived(sum(is_party));
    if (reply.arrived() != 0) reply.set_parties(parties_);
    return with(reply);
  }

  void change_count(std::uint64_t count) {
    count_ = count;
    has_changed_ = true;
    if (count_ == 0) end_if(waiting_proto::Ended::SUCCEEDED, is_at_latch);
  }
  [[nodiscard]] bool holds_nothing() const override {
    return !has_changed_.value_or(true) && waiting() == 0;
  }
  // Version 0 remembers only the count.
  void on_upgrade(resources::type_version before) override {
    if (before == 0 && count_ == 1) has_changed_.reset();
  }

  std::uint64_t count_ = 1;
  std::optional<bool> has_changed_ = false;  // whether the count was ever changed; absent: unknown
  std::uint64_t parties_ = 0;                // the number of parties of the last meeting
};

}  // namespace

std::unique_ptr<specification> specify_barrier() {
  return std::make_unique<barrier_specification>();
}

}  // namespace atomix::sim
