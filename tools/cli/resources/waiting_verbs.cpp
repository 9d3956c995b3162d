// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/resources/waiting_verbs.hpp"

#include "actors/config/quantities.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/jobs/held_command.hpp"

namespace atomix::tools {
namespace {

class grant_for_command final : public held_for_command {
 public:
  grant_for_command(const client& c, const lock_arguments& a, const grant_request& request)
      : arguments_(a), asked_(request(c)) {
    c.on_state_change([loss = loss_](session_state now) { loss->session_is(now); });
  }

  std::optional<int> acquire(const signal_source& signals) override {
    if (const auto code = await_or_signal(asked_, signals)) return code;
    const auto got = asked_.get();
    if (!got.ok()) return show(arguments_, got.status());
    grant_ = *got;
    if (!grant_) {
      return fail(
          absl::Substitute(
              "'$0' was not free within $1.",
              arguments_.name,
              format_duration(timeout_of(arguments_))));
    }
    grant_->on_lost([loss = loss_] { loss->lock_is_lost(); });
    return std::nullopt;
  }
  [[nodiscard]] std::pair<std::string, std::string> variable() const override {
    return {"ATOMIX_FENCE", absl::StrCat(grant_->token().value())};
  }
  [[nodiscard]] std::string_view as_said() const override { return "the grant is held"; }
  [[nodiscard]] const lock_loss& loss() const override { return *loss_; }
  void release(std::chrono::milliseconds timeout) override {
    if (!await(grant_->release(), timeout).ok())
      say("The grant was not released; it ends when the session has timed out.");
  }

 private:
  const lock_arguments& arguments_;
  future<std::optional<fenced_grant>> asked_;
  std::shared_ptr<lock_loss> loss_ = std::make_shared<lock_loss>();
  std::optional<fenced_grant> grant_;
};

}  // namespace

void take_waiting(CLI::App& verb, verb_arguments& into) {
  takes::option("--wait", &lock_arguments::wait, "Give up after this long; 0: do not wait")(
      verb, into);
  takes::option(
      "--session-timeout",
      &lock_arguments::session_timeout,
      "After this long without contact, the cluster counts this process out")(verb, into);
}

verb_options options_of_run(verb_option own) {
  return {takes::command, std::move(own), take_waiting, takes::no_as_answer};
}

std::chrono::milliseconds timeout_of(const lock_arguments& a) {
  return a.wait.value_or(std::chrono::years{100});
}

int run_with_grant(const lock_arguments& a, const grant_request& request) {
  return run_while_held(a, a.command, [&](const client& c) {
    return std::make_unique<grant_for_command>(c, a, request);
  });
}

void acquire_and_release(const future<fenced_grant>& call, const std::function<void(bool)>& done) {
  call.then([done](const absl::StatusOr<fenced_grant>& got) {
    if (!got.ok()) return done(false);
    got->release().then(tells(done));
  });
}

}  // namespace atomix::tools
