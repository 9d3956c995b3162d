// SPDX-License-Identifier: Apache-2.0
/// \file The bases of the generators for semaphores, shared locks and barriers.
#pragma once

#include "sim/service/resources/calls_of.hpp"

#include "resources/handle/fenced_grant.hpp"
#include "resources/waiting.pb.h"

namespace atomix {

inline std::string fields_of(const fenced_grant& grant) {
  return sim::as_text(grant.token());
}

}  // namespace atomix

namespace atomix::sim {

namespace waiting_proto = resources::waiting::proto;

template <class Handle, class Machine>
class waiting_calls_of : public calls_of<Handle, Machine> {
 public:
  using calls_of<Handle, Machine>::calls_of;

 protected:
  /// Checks the future that `make` returns. It is cancelled after a while, so no call waits for
  /// ever.
  template <class T, class Make>
  void await(expected_call expected, Make make, const inspection<T>& inspect = {}) {
    const auto at_once = [](const waiting_proto::Asked& reply) {
      return reply.request() == 0 ? text_of_token<T>(reply.token()) : "";
    };
    const future<T> made = make();
    expected.gives<waiting_proto::Asked>(at_once).or_ends_with(text_of_end<T>).ignores_fence();
    expected.from(made, inspect);
    this->by().after(this->noise().below(1'000) * millisecond, [made] { made.cancel(); });
  }

 private:
  template <class T>
  static std::string text_of_token(std::uint64_t token) {
    if (std::is_void_v<T>) return "ok";
    if (std::is_same_v<T, bool>) return as_text(token != 0);
    return token == 0 ? "nil" : as_text(token);
  }
  template <class T>
  static std::string text_of_end(std::uint64_t request, const any_message& event) {
    using waiting_proto::Ended;
    const auto* const e = message_as<Ended>(event);
    if (e == nullptr || e->request() != request) return {};
    if (e->how() == Ended::WITHDRAWN) return "CANCELLED";
    if (e->how() == Ended::DELETED) return "ABORTED";
    return e->how() == Ended::TOO_LARGE ? "FAILED_PRECONDITION" : text_of_token<T>(e->token());
  }
};

/// A generator that holds up to two grants. Each grant must report its loss if, and only if, it is
/// lost.
template <class Handle, class Machine>
class granting_calls_of : public waiting_calls_of<Handle, Machine> {
 public:
  using waiting_calls_of<Handle, Machine>::waiting_calls_of;

  void unbind() override {
    held_.clear();
    waiting_calls_of<Handle, Machine>::unbind();
  }
  void session_changed(session_state state) override {
    for (auto& [token, each] : held_)
      each.is_lost = each.is_lost || state == session_state::expired;
  }
  void session_left() override { held_.clear(); }

  void call(prng& rng) override {
    forget_lost();
    if (rng.chance(1, 5)) return call_other(rng);
    if (held_.size() < rng.between(1, 2)) return request(rng);
    if (rng.chance(3, 4)) return release();
    const index_t token = held_.begin()->first;
    this->template query<waiting_proto::Check, waiting_proto::Answer>(consistency::atomic, token)
        .from(this->it().check(token));
    // A dropped guard must leave nothing held.
    const grant_guard guard{held_.extract(token).mapped().grant};
  }
  bool let_go() override {
    forget_lost();
    if (held_.empty()) return false;
    release();
    return true;
  }

 protected:
  virtual void request(prng& rng) = 0;
  /// Makes a call that neither waits nor releases.
  virtual void call_other(prng& rng) = 0;

  /// Returns the largest capacity that the resource may have had since `moment`.
  [[nodiscard]] virtual std::uint64_t total_since(call_moment moment) const = 0;

  template <class Make>
  void acquire(const expected_call& expected, std::uint64_t amount, Make make) {
    using granted = typename decltype(make())::result::value_type;
    const call_moment asked = this->beliefs().now();
    this->template await<granted>(expected, make, [=, this](const absl::StatusOr<granted>& got) {
      if (got.ok() && this->is_bound() && !this->by().is_leaving())
        keep(*got, {asked, amount, total_since(asked)});
    });
  }

  /// `hold` would block, so the monitor answers at once that the time has run out.
  template <class Hold>
  void hold_in_vain(expected_call expected, Hold hold) {
    this->monitor()->answer_next({});
    const absl::Status got = expected.made(hold()).status();
    if (!absl::IsDeadlineExceeded(got))
      this->by().report("handles", "hold returned " + as_text(got));
  }

 private:
  struct holding {
    fenced_grant grant;
    std::shared_ptr<belief> believed;
    bool is_lost = false;
  };

  [[nodiscard]] listening observe_events() override {
    return this->monitor()->observe([this](index_t /*at*/, const any_message& event) {
      const auto found = held_.find(index_t{message_as<waiting_proto::Ended>(event)->request()});
      if (found != held_.end()) found->second.is_lost = true;
    });
  }
  void keep(const std::optional<fenced_grant>& grant, const grant_terms& terms) {
    if (grant) held_.emplace(grant->token(), holding{*grant, this->believe(*grant, terms)});
  }
  void forget_lost() {
    std::erase_if(held_, [this](const auto& each) {
      const holding& h = each.second;
      const bool differs = h.grant.is_held() == h.is_lost || h.believed->was_told != h.is_lost;
      if (differs && (h.is_lost || !this->by().is_without_session())) {
        this->by().report(
            "handles",
            h.is_lost ? "a grant was not told of its loss" : "a grant ended for no reason");
      }
      return h.is_lost;
    });
  }
  void release() {
    const fenced_grant grant = held_.extract(held_.begin()).mapped().grant;
    this->template command<waiting_proto::Release, waiting_proto::Answer>(grant.token())
        .with_retry()
        .from(grant.release());
  }

  std::map<index_t, holding> held_;
};

}  // namespace atomix::sim
