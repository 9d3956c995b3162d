// SPDX-License-Identifier: Apache-2.0
// Sessions that end on request: by their client, or by an administrator.
#include "sim/service/epilogues/audits/disturbances.hpp"

namespace atomix::sim {
namespace {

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

// The history of a run checks closes among faults, and their order with commands.
void close_client(const audit_round& round) {
  audit_cluster& cluster = round.cluster;
  audit_client& client = cluster.any_client(round.rng);
  for (const subject_pointer& each : round.subjects)
    each->before_close(client);
  client.note_close();
  client.link().finish_work(std::chrono::milliseconds{0});
  const auto is_over = std::make_shared<bool>(false);
  const session_id id = client.link().id();
  client.link().close([=, &cluster] { *is_over = cluster.committed().has_closed(id); });
  if (!cluster.wait_until([is_over] { return *is_over; }, time_to_tell))
    cluster.report("closing keeps order", "the close of " + client.name() + " is early or late");
}

void expel_client(const audit_round& round) {
  expulsion{round}.run();
}

}  // namespace atomix::sim
