// SPDX-License-Identifier: Apache-2.0
/// \file What the specifications of semaphores, shared locks and barriers share: one list of
/// requests, in the order of the log.
#pragma once

#include "sim/service/resources/machine_operations.hpp"

#include "resources/waiting.pb.h"

namespace atomix::sim {

namespace waiting_proto = resources::waiting::proto;

template <class Self, class Machine>
class specified_requests : public specification_of<Self, Machine, checker_model::none> {
 public:
  void end_sessions(const std::set<session_id>& sessions) override {
    std::erase_if(all_, [&](const request& r) {
      return sessions.contains(r.session) || (!r.holds && this->is_revoked(r.session));
    });
    grant();
  }
  [[nodiscard]] bool has_grants() const override {
    return std::ranges::any_of(all_, &request::holds);
  }
  void remove() override {
    end_if(waiting_proto::Ended::DELETED, [](const request&) { return true; });
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return this->earliest(all_, &request::timeout);
  }

 protected:
  struct request {
    session_id session;
    index_t asked;
    std::uint64_t amount = 0;  ///< its meaning is up to the type
    bool holds = false;
    std::optional<log_time> timeout = {};
  };

  /// Whether a request for `amount` can be granted beside the current holders.
  [[nodiscard]] virtual bool has_room_for(std::uint64_t /*amount*/) const { return false; }

  template <class Command>
  specified_answer acquire(session_id from, const Command& m, std::uint64_t amount) {
    if (waiting() != 0 || !has_room_for(amount)) return wait(from, m, amount);
    all_.push_back({from, this->index(), amount, true});
    return success();
  }
  template <class Command>
  specified_answer wait(session_id from, const Command& m, std::uint64_t amount) {
    if (m.has_wait_ms() && m.wait_ms() == 0) return {};
    all_.push_back({from, this->index(), amount});
    if (m.has_wait_ms()) all_.back().timeout = later(this->now(), m.wait_ms());
    waiting_proto::Asked reply;
    reply.set_request(this->index().value());
    return this->with(reply);
  }
  [[nodiscard]] specified_answer success() const {
    waiting_proto::Asked reply;
    reply.set_token(this->index().value());
    return this->with(reply);
  }
  [[nodiscard]] static specified_answer yes(bool so) {
    return specification::yes_or_no<waiting_proto::Answer>(so);
  }

  specified_answer apply(session_id from, const waiting_proto::Withdraw& m) {
    return yes(end_if(waiting_proto::Ended::WITHDRAWN, [&](const request& r) {
      return !r.holds && r.session == from && r.asked.value() == m.request();
    }));
  }
  specified_answer apply(session_id from, const waiting_proto::Release& m) {
    const auto released = std::erase_if(all_, [&](const request& r) {
      return r.holds && r.session == from && r.asked.value() == m.token();
    });
    grant();
    return yes(released != 0);
  }
  [[nodiscard]] specified_answer ask(const waiting_proto::Check& m) const {
    return yes(sum([&](const request& r) { return r.holds && r.asked.value() == m.token(); }) != 0);
  }

  /// Ends the requests that match `which`. Returns false if there are none.
  template <class Which>
  bool end_if(waiting_proto::Ended::How how, Which which) {
    for (const request& r : all_) {
      if (which(r))
        tell_end(r, how, how == waiting_proto::Ended::SUCCEEDED ? this->index() : index_t{});
    }
    const bool has_any = std::erase_if(all_, which) != 0;
    grant();
    return has_any;
  }
  template <class Share>
  [[nodiscard]] std::uint64_t sum(Share share) const {
    std::uint64_t total = 0;
    for (const request& r : all_)
      total += static_cast<std::uint64_t>(share(r));
    return total;
  }
  [[nodiscard]] std::uint64_t waiting() const {
    return sum([](const request& r) { return !r.holds; });
  }

 private:
  friend Self;
  specified_requests() = default;

  void expire() override {
    for (const request& late : this->due(all_, &request::timeout)) {
      end_if(waiting_proto::Ended::TIMED_OUT, [&](const request& r) {
        return !r.holds && r.asked == late.asked;
      });
    }
  }
  // Grants waiting requests in order of arrival, for as long as there is room.
  void grant() {
    for (request& r : all_) {
      if (r.holds) continue;
      if (!has_room_for(r.amount)) return;
      r.holds = true;
      r.timeout.reset();
      tell_end(r, waiting_proto::Ended::SUCCEEDED, r.asked);
    }
  }
  void tell_end(const request& r, waiting_proto::Ended::How how, index_t token) {
    waiting_proto::Ended event;
    event.set_request(r.asked.value());
    event.set_how(how);
    event.set_token(token.value());
    this->tell(r.session, event);
  }

  std::vector<request> all_;
};

}  // namespace atomix::sim
