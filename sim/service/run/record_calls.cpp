// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/record_calls.hpp"

#include "sim/checker/formats/dialects.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace atomix::sim {
namespace {

/// What a session holds of one resource. The token is set once the session was told.
struct held_period {
  checker::value token;
  std::size_t call = 0;  // the call that acquired it
};

class writer {
 public:
  writer(const client_history& book, const call_places& places, const more_words& more)
      : book_(book), places_(places), more_(more) {}

  std::vector<call_bar> carry_out() && {
    for (const recorded_call& c : book_.calls())
      add(c);
    for (const recorded_session& s : book_.sessions())
      end_waiting(s);
    for (std::size_t i = 0; i < book_.calls().size(); ++i)
      settle_holding(i);
    give_back();
    forget_models();
    fill_results();
    number_processes();
    number_orders();
    return std::move(calls_);
  }

 private:
  struct moment {
    index_t index;
    unsigned rank = 0;  // order at one index: commands, their grants, queries
  };

  void add(const recorded_call& c) {
    described_call said = describe_call(c.resource, c.is_query, c.operation, more_);
    call_bar bar;
    bar.caller = book_.client_of(c);
    bar.op.key = std::move(said.object);
    bar.op.model = std::move(said.model);
    bar.op.f = std::move(said.f);
    bar.op.argument = std::move(said.argument);
    if (c.is_query && c.level != consistency::atomic) {
      bar.op.f.insert(0, c.level == consistency::sequential ? "sequential-" : "local-");
      bar.op.model.clear();
    }
    bar.op.call_time_ns = static_cast<std::int64_t>(c.called);
    bar.op.call = c.call_order;
    const std::size_t position = calls_.size();
    const index_t place = position < places_.calls.size() ? places_.calls[position] : index_t{};
    moments_.push_back({place, c.is_query ? 2U : 0U});
    waits_.push_back(0);
    if (c.returned) tell_answer(c, bar, waits_.back());
    if (c.ok() && said.read_reply) {
      const checker::value reply = said.read_reply(c.result);
      if (!reply.is_nil()) tell_result(bar, reply, c.index);
    }
    clients_.push_back(book_.sessions()[c.session].client);
    calls_.push_back(std::move(bar));
  }

  static void tell_answer(const recorded_call& c, call_bar& bar, std::uint64_t& waits) {
    described_answer answer{checker::certainty::unknown, {}};
    if (c.outcome == certainty::not_done) answer.outcome = checker::certainty::failed;
    if (c.outcome == certainty::done)
      answer = describe_answer(c.resource, c.is_query, c.operation, c.result);
    waits = answer.waits_for;
    if (waits != 0) return;
    bar.error = c.error;
    bar.end(answer.outcome, c.returned_at, c.return_order);
    tell_result(bar, answer.result, c.index);
  }

  static void tell_result(
      call_bar& bar, const std::optional<checker::value>& result, index_t index) {
    bar.has_result = result.has_value();
    bar.op.result = result.value_or(checker::value{});
    bar.op.index = index.value();
  }

  void end_waiting(const recorded_session& s) {
    std::map<std::pair<std::string, std::uint64_t>, std::size_t> waiting;
    for (const std::size_t i : s.calls) {
      if (waits_[i] != 0) waiting[{book_.calls()[i].resource.name, waits_[i]}] = i;
    }
    for (const recorded_event& e : s.events) {
      const auto type = type_of(s, e.resource);
      const described_event end = describe_event(type, e.event);
      const auto found = waiting.find({e.resource, end.ends});
      if (end.ends == 0 || found == waiting.end()) continue;
      call_bar& bar = calls_[found->second];
      bar.end(end.outcome, e.at, e.order);
      tell_result(bar, end.result, e.index);
      moments_[found->second] = {e.index, 1};
      waiting.erase(found);
    }
    for (const std::size_t i : s.calls)
      withdraw(i, waiting);
    // If the session has ended, its waiting calls end with an unknown outcome.
    const bool over = s.state == session_state::expired || s.state == session_state::closed;
    for (const auto& [what, i] : waiting) {
      call_bar& bar = calls_[i];
      if (!over) continue;
      bar.end(checker::certainty::unknown, s.state_since, 0);
      bar.op.index = book_.calls()[i].index.value();
      bar.error = "The session ended while this call waited.";
    }
  }

  // A resignation ends the candidate's waiting `run`. No event says so, only the answer.
  void withdraw(
      std::size_t resign, std::map<std::pair<std::string, std::uint64_t>, std::size_t>& waiting) {
    const call_bar& by = calls_[resign];
    if (by.op.f != "resign" || !by.is_ok()) return;
    std::erase_if(waiting, [&](const auto& one) {
      call_bar& bar = calls_[one.second];
      if (bar.op.f != "run" || bar.op.key != by.op.key || one.second > resign) return false;
      bar.end(checker::certainty::failed, by.ended(), by.op.ret);
      bar.op.index = book_.calls()[one.second].index.value();
      bar.error = "The client resigned while it waited.";
      return true;
    });
  }

  [[nodiscard]] std::string_view type_of(const recorded_session& s, const std::string& name) const {
    for (const std::size_t i : s.calls) {
      if (book_.calls()[i].resource.name == name) return book_.calls()[i].resource.type;
    }
    return {};
  }

  // Tracks what a session holds. Calls come in the order in which they were made, and a session has
  // one request at a time.
  void settle_holding(std::size_t i) {
    call_bar& bar = calls_[i];
    const std::pair<std::size_t, std::string> mine{book_.calls()[i].session, bar.object()};
    const bool exclusive = bar.op.model == "lock" || bar.op.model == "election";
    if (exclusive && (bar.op.f == "acquire" || bar.op.f == "run")) {
      if (bar.is_ok()) holdings_[mine] = {bar.op.result, i};
      return;
    }
    const auto held = holdings_.find(mine);
    const bool gives_back = bar.op.f == "resign" || bar.op.f == "release";
    // A release without a token means whatever the session holds.
    if (gives_back && bar.op.argument.is_nil() && held != holdings_.end()) {
      bar.op.model = bar.op.f == "resign" ? "election" : "lock";
      bar.op.argument = held->second.token;
    }
    if (gives_back && bar.is_ok()) holdings_.erase(mine);
  }

  void give_back() {
    for (const auto& [who, held] : holdings_) {
      const recorded_session& s = book_.sessions()[who.first];
      if (!places_.ended.contains(s.id)) continue;
      const call_bar& got = calls_[held.call];
      call_bar back;
      back.caller = got.caller;
      back.op.key = got.op.key;
      back.op.model = got.op.model;
      back.op.f = got.op.model == "lock" ? "release" : "resign";
      back.op.argument = held.token;
      // The client may learn of a grant after it has already lost it.
      back.op.call_time_ns = got.op.call_time_ns;
      back.op.call = got.op.call;
      back.implied = true;
      calls_.push_back(std::move(back));
      moments_.push_back({});
      clients_.push_back(s.client);
    }
  }

  // Removes the model of each object that a call has changed in a way that no model knows.
  void forget_models() {
    std::set<std::string> strange;
    for (std::size_t i = 0; i < book_.calls().size(); ++i) {
      const recorded_call& c = book_.calls()[i];
      const bool listens = calls_[i].op.f == "listen" || calls_[i].op.f == "unlisten";
      const bool gave_up = calls_[i].op.f == "resign";  // ends a candidacy, not a leadership
      if (!c.is_query && calls_[i].op.model.empty() && !listens && !gave_up)
        strange.insert(c.resource.name);
    }
    for (std::size_t i = 0; i < book_.calls().size(); ++i) {
      if (strange.contains(book_.calls()[i].resource.name)) calls_[i].op.model.clear();
    }
  }

  // As in Jepsen's histories, a completion without a result repeats the argument.
  void fill_results() {
    for (call_bar& bar : calls_) {
      if (bar.is_ok() && !bar.has_result) bar.op.result = bar.op.argument;
      if (bar.op.known == checker::certainty::failed)
        bar.op.result = checker::told_by_failure(bar.op.argument, !bar.error.empty());
    }
  }

  // Assigns processes as Jepsen does: each makes one call at a time, and none after an unknown
  // outcome.
  void number_processes() {
    using ending = std::pair<sim_time, std::size_t>;
    const auto start_of = [this](std::size_t i) {
      return ending{calls_[i].began(), calls_[i].op.call};
    };
    std::vector<std::size_t> order(calls_.size());
    for (std::size_t i = 0; i < order.size(); ++i)
      order[i] = i;
    std::ranges::stable_sort(
        order, [&](std::size_t a, std::size_t b) { return start_of(a) < start_of(b); });
    const std::size_t clients = clients_.empty() ? 0 : std::ranges::max(clients_) + 1;
    std::vector<std::vector<std::optional<ending>>> busy(clients);  // by client, by process
    for (const std::size_t i : order) {
      call_bar& bar = calls_[i];
      auto& own = busy[clients_[i]];
      std::size_t free = 0;
      while (free < own.size() && (!own[free] || *own[free] >= start_of(i)))
        ++free;
      if (free == own.size()) own.emplace_back();
      const bool returns = bar.op.known != checker::certainty::unknown;
      own[free] = returns ? std::optional<ending>{{bar.ended(), bar.op.ret}} : std::nullopt;
      bar.op.process = clients_[i] + clients * free;
    }
  }

  void number_orders() {
    std::map<std::string, std::vector<std::size_t>> placed;
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      const call_bar& bar = calls_[i];
      if (!bar.op.model.empty() && !moments_[i].index.is_none()
          && bar.op.known != checker::certainty::failed)
        placed[bar.object()].push_back(i);
    }
    for (auto& [object, calls] : placed) {
      std::ranges::stable_sort(calls, [&](std::size_t a, std::size_t b) {
        return std::tie(moments_[a].index, moments_[a].rank)
               < std::tie(moments_[b].index, moments_[b].rank);
      });
      for (std::size_t k = 0; k < calls.size(); ++k)
        calls_[calls[k]].order = k + 1;
    }
  }

  const client_history& book_;
  const call_places& places_;
  const more_words& more_;
  std::vector<call_bar> calls_;
  std::vector<std::size_t> clients_;  // by call
  std::vector<moment> moments_;       // by call
  std::vector<std::uint64_t> waits_;  // by call: the request that it waits for
  std::map<std::pair<std::size_t, std::string>, held_period> holdings_;  // by session and resource
};

}  // namespace

std::vector<call_bar> record_calls(
    const client_history& book, const call_places& places, const more_words& more) {
  return writer{book, places, more}.carry_out();
}

void mark_calls(
    const std::vector<history_violation>& history_violations, std::vector<call_bar>& calls) {
  for (const history_violation& o : history_violations) {
    if (!o.call) continue;
    call_bar& bar = calls[*o.call];
    bar.impossible = true;
    bar.order.reset();
    bar.why = o.sentence;
    bar.proof = o.proof;
  }
}

}  // namespace atomix::sim
