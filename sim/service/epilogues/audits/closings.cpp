// SPDX-License-Identifier: Apache-2.0
// Sessions that end on request: by their client, or by an administrator.
#include "sim/service/epilogues/audits/disturbances.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::sim {
namespace {

/// The longest time that a closing client waits for the cluster's answer.
constexpr sim_duration time_to_close_client = 1 * second + 10 * millisecond;

class orderly_close {
 public:
  explicit orderly_close(const audit_round& round)
      : round_(round), cluster_(round.cluster), client_(cluster_.any_client(round.rng)) {}

  void run() {
    prng& rng = round_.rng;
    const std::uint64_t trouble = rng.below(8);
    if (trouble == 0) cut_off();
    if (trouble == 1) end_leader(cluster_, rng);
    for (std::uint64_t left = rng.between(1, 24); left > 0; --left)
      calls_.push_back(counter{client_.session(), name_}.increment_and_get());
    if (rng.chance(1, 2)) cluster_.pause(rng);
    close();
    if (trouble == 2) {
      cluster_.pause(rng);
      end_leader(cluster_, rng);
    }
    if (trouble != 0) cluster_.recover();
    if (!cluster_.wait_until([this] { return end_->has_value(); })) report("does not return");
    if (trouble == 0) cluster_.set_cut_off(client_, false);
    if (*end_) check(**end_);
  }

 private:
  /// The facts at the moment when the close has returned.
  struct close_facts {
    sim_duration took = 0;
    bool is_committed = false;
    bool are_calls_over = false;
  };

  void cut_off() {
    client_.note_outage();
    cluster_.set_cut_off(client_, true);
  }

  void close() {
    for (const subject_pointer& each : round_.subjects)
      each->before_close(client_);
    client_.note_close();
    client_.link().finish_work(std::chrono::milliseconds{0});
    client_.link().close([end = end_,
                          calls = calls_,
                          &cluster = cluster_,
                          since = cluster_.now(),
                          session = client_.link().id()] {
      *end = close_facts{
          cluster.now() - since,
          cluster.committed().has_closed(session),
          std::ranges::all_of(calls, &future<std::int64_t>::is_ready)};
    });
    const future<std::int64_t> late = counter{client_.session(), name_}.increment_and_get();
    if (!late.is_ready() || !absl::IsFailedPrecondition(late.get().status()))
      report("does not refuse a later call");
  }

  void check(const close_facts& end) {
    if (!end.are_calls_over) return report("returns before earlier calls have ended");
    if (end.took > (client_.has_outage() ? time_to_close_client : time_to_tell))
      report(absl::StrCat("takes ", end.took / millisecond, " ms"));
    // After a longer wait, the client may have given its session up.
    if (!end.is_committed && end.took < client_.timeout() * 3 / 10)
      report("returns before the cluster has ended the session");

    std::int64_t answered = 0;
    std::int64_t unknown = 0;
    for (const future<std::int64_t>& call : calls_) {
      // The close may take effect before a lost reply is repeated, so an unknown call counts too.
      if (call.get().ok() && *call.get() != ++answered + unknown)
        report("changes the order of commands");
      if (certainty_of(call.get().status()) == certainty::unknown) ++unknown;
    }
    const auto all = static_cast<std::int64_t>(calls_.size());
    const std::int64_t applied =
        cluster_.value_of(counter{cluster_.auditor().session(), name_}.get());
    const bool is_certain = answered <= applied && applied <= answered + unknown;
    if (is_certain && (applied == all || !end.is_committed)
        && (answered == all || client_.has_outage()))
      return;
    report(
        absl::Substitute(
            "follows $0 commands: $1 are applied, $2 answered, and $3 unknown",
            all,
            applied,
            answered,
            unknown));
  }

  void report(const std::string& what) const {
    cluster_.report("closing keeps order", "the close of " + client_.name() + " " + what);
  }

  const audit_round& round_;
  audit_cluster& cluster_;
  audit_client& client_;
  const std::string name_ = free_prefix + client_.name();
  std::vector<future<std::int64_t>> calls_;
  std::shared_ptr<std::optional<close_facts>> end_ = std::make_shared<std::optional<close_facts>>();
};

class expulsion {
 public:
  explicit expulsion(const audit_round& round)
      : round_(round), cluster_(round.cluster), client_(cluster_.any_client(round.rng)) {}

  void run() {
    expect(end_session(client_, true) == absl::StatusCode::kNotFound, "is released while open");
    client_.note_expulsion();
    const sim_time since = cluster_.now();
    cluster_.set_sync_time(5 * millisecond);
    expect(end_session(cluster_.auditor(), false) == absl::StatusCode::kOk, "cannot be closed");
    cluster_.set_sync_time(0);
    const auto is_told = [this] {
      return client_.expiries() == 1 && client_.link().last_closed().id == session_;
    };
    expect(cluster_.wait_until(is_told, time_to_tell), "is closed, and its client is not told");
    round_.act();

    const sim_time least = since + client_.timeout() * 4 / 10;
    const bool releases = round_.rng.chance(1, 2);
    if (!releases && cluster_.now() < least) cluster_.wait(least - cluster_.now());
    if (cluster_.now() > least) return;
    expect(standing() == session_info::standing::closed, "is not listed as closed");
    if (releases) release();
  }

 private:
  /// Releases the session, as `client::close` does.
  void release() {
    for (const audit_client* other : cluster_.clients()) {
      if (other == &client_ || !cluster_.has_rules()) continue;
      expect(end_session(*other, true) != absl::StatusCode::kOk, "is released by another client");
    }
    expect(end_session(client_, true) == absl::StatusCode::kOk, "cannot be released");
    const auto is_free = [this] {
      return cluster_.committed().has_closed(session_);
    };
    expect(cluster_.wait_until(is_free, time_to_tell), "stays after its client has released it");
    expect(
        end_session(cluster_.auditor(), false) == absl::StatusCode::kNotFound,
        "is closed after its end");
  }

  [[nodiscard]] absl::StatusCode end_session(const audit_client& by, bool is_own) const {
    wire::Request request;
    request.mutable_end_session()->set_session(session_.value());
    request.mutable_end_session()->set_is_own(is_own);
    const auto on_answer = [this](const wire::Response& answer) {
      const bool is_marked = cluster_.committed().has_marked(session_);
      expect(answer.session_ended().code() != 0 || is_marked, "is not closed in the log");
    };
    const auto answer = cluster_.ask(by, cluster_.leading_server(), request, on_answer);
    if (!answer.ok()) return answer.status().code();
    return static_cast<absl::StatusCode>(answer->session_ended().code());
  }

  [[nodiscard]] std::optional<session_info::standing> standing() const {
    for (const session_info& each : cluster_.sessions())
      if (each.id == session_.value()) return each.state;
    return std::nullopt;
  }

  void expect(bool holds, const char* otherwise) const {
    if (holds) return;
    cluster_.report(
        "operators get true answers", absl::StrCat("session ", session_.value(), " ", otherwise));
  }

  const audit_round& round_;
  audit_cluster& cluster_;
  audit_client& client_;
  const session_id session_ = client_.link().id();
};

}  // namespace

void close_client(const audit_round& round) {
  orderly_close{round}.run();
}

void expel_client(const audit_round& round) {
  expulsion{round}.run();
}

}  // namespace atomix::sim
