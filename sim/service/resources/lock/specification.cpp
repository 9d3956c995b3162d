// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/lock/machine.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

namespace lock_proto = resources::lock::proto;
using lock_machine = resources::lock::machine;

class lock_specification final
    : public specification_of<lock_specification, lock_machine, checker_model::well_known> {
 public:
  // Remove all ending sessions before the lock is granted again.
  void end_sessions(const std::set<session_id>& sessions) override {
    std::erase_if(line_, [&](const request& r) {
      return sessions.contains(r.session) || is_revoked(r.session);
    });
    if (holder_ && sessions.contains(holder_->session)) holder_.reset();
    go_on();
  }
  [[nodiscard]] bool has_grants() const override { return !holds_nothing(); }
  void remove() override {
    if (holder_) {
      lock_proto::Deleted event;
      event.set_token(token_.value());
      tell(holder_->session, event);
    }
    for (const request& r : line_) {
      lock_proto::Deleted event;
      event.set_request(r.asked.value());
      tell(r.session, event);
    }
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(line_, &request::timeout);
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    lock_proto::Check last;
    last.set_token(token_.value());
    return encoded(lock_proto::GetState{}, last);
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    const std::string f = describe_call(is_query, operation).f;
    if (f == "acquire") {
      const auto got = parsed<lock_proto::Asked>(answer);
      if (got.token() == 0) return {checker::certainty::failed, {}, got.request()};
      return {checker::certainty::ok, got.token()};
    }
    const bool said_yes = parsed<lock_proto::Answer>(answer).yes();
    if (f == "release" || f == "withdraw" || f == "prune") return {done_if(said_yes), {}};
    if (f == "check") return {checker::certainty::ok, said_yes};
    const auto state = parsed<lock_proto::State>(answer);
    return {checker::certainty::ok, checker::value::of({state.token(), state.waiting()})};
  }
  [[nodiscard]] described_event describe_event(std::string_view event) const override {
    described_event end;
    const auto tell_end = [&end](const auto& m) {
      if constexpr (requires { m.request(); }) end = {m.request(), checker::certainty::failed, {}};
      if constexpr (std::is_same_v<std::decay_t<decltype(m)>, lock_proto::Granted>)
        end = {m.request(), checker::certainty::ok, m.token()};
    };
    static_cast<void>(resources::decode_op(lock_machine::events{}, event, tell_end));
    return end;
  }

 private:
  friend specification_of;
  using undo = resources::op_list<lock_proto::Release, lock_proto::Withdraw>;
  using undo_since_1 = resources::op_list<lock_proto::Prune>;
  static constexpr auto yes = yes_or_no<lock_proto::Answer>;

  // These describe calls in the terms of the checker's model `lock`.
  static void describe(described_call& said, const lock_proto::Acquire&) {
    said = {{}, "lock", "acquire", {}};
  }
  static void describe(described_call& said, const lock_proto::Release& m) {
    said.f = "release";
    if (m.has_token()) said = {{}, "lock", "release", m.token()};
  }
  static void describe(described_call& said, const lock_proto::Check& m) {
    said = {{}, {}, "check", m.token()};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  struct request {
    session_id session;
    std::uint64_t handle = 0;
    index_t asked;
    std::optional<log_time> timeout;  // none: for ever
  };

  specified_answer apply(session_id from, const lock_proto::Acquire& m) {
    make_temporary_if(m.temporary());
    const bool waits = std::ranges::contains(line_, from, &request::session);
    if (waits || holds(from)) return refused(absl::StatusCode::kFailedPrecondition);
    request r{from, m.handle(), index(), std::nullopt};
    lock_proto::Asked reply;
    if (!holder_) {
      holder_ = r;
      token_ = std::max(index(), token_.next());  // tokens never repeat
      reply.set_token(token_.value());
    } else if (m.wait_forever() || m.wait_ms() != 0) {
      if (!m.wait_forever()) r.timeout = later(now(), m.wait_ms());
      line_.push_back(r);
      reply.set_request(r.asked.value());
    }
    return with(reply);
  }
  specified_answer apply(session_id from, const lock_proto::Release& m) {
    if (!holds(from) || (m.has_token() && m.token() != token_.value())) return yes(false);
    if (m.handle() != holder_->handle) {
      lock_proto::Released event;
      event.set_token(token_.value());
      tell(from, event);
    }
    holder_.reset();
    go_on();
    return yes(true);
  }
  specified_answer apply(session_id from, const lock_proto::Withdraw& m) {
    for (auto r = line_.begin(); r != line_.end(); ++r) {
      const bool is_other = version() >= 1 && m.request() != 0 && m.request() != r->asked.value();
      if (r->session != from || is_other) continue;
      lock_proto::Withdrawn event;
      event.set_request(r->asked.value());
      tell(from, event);
      line_.erase(r);
      return yes(true);
    }
    return yes(false);
  }
  specified_answer apply(session_id, const lock_proto::Prune&) {
    return prune<lock_proto::Answer>();
  }

  [[nodiscard]] specified_answer ask(const lock_proto::GetState&) const {
    lock_proto::State reply;
    if (holder_) {
      reply.set_session(holder_->session.value());
      reply.set_token(token_.value());
    }
    reply.set_waiting(line_.size());
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const lock_proto::Check& m) const {
    return yes(holder_ && token_.value() == m.token());
  }

  [[nodiscard]] bool holds_nothing() const override { return !holder_; }
  void expire() override {
    for (const request& r : due(line_, &request::timeout)) {
      lock_proto::TimedOut event;
      event.set_request(r.asked.value());
      tell(r.session, event);
      std::erase_if(line_, [&](const request& each) { return each.asked == r.asked; });
    }
  }
  // Grants a free lock to the oldest waiting request.
  void go_on() {
    if (holder_ || line_.empty()) return;
    holder_ = line_.front();
    token_ = std::max(index(), token_.next());  // tokens never repeat
    line_.erase(line_.begin());
    lock_proto::Granted event;
    event.set_request(holder_->asked.value());
    event.set_token(token_.value());
    tell(holder_->session, event);
  }
  [[nodiscard]] bool holds(session_id session) const {
    return holder_ && holder_->session == session;
  }

  std::optional<request> holder_;
  index_t token_;              // the token of the current or last holder
  std::vector<request> line_;  // the waiting requests, oldest first
};

}  // namespace

std::unique_ptr<specification> specify_lock() {
  return std::make_unique<lock_specification>();
}

}  // namespace atomix::sim
