// SPDX-License-Identifier: Apache-2.0
// A user's mistakes end only their own call: callbacks that throw, and bytes of another type.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/queue/queue.hpp"
#include "resources/value/value.hpp"

#include <stdexcept>

namespace atomix::sim {
namespace {

/// While it lives, exceptions of callbacks are counted, and are no violation.
class expected_exceptions final : public callback_listener {
 public:
  expected_exceptions() : before_(listen_to_callbacks(this)) {}
  expected_exceptions(const expected_exceptions&) = delete;
  expected_exceptions& operator=(const expected_exceptions&) = delete;
  ~expected_exceptions() override { listen_to_callbacks(before_); }

  void on_thrown(const std::string& /*sentence*/) override { ++count_; }
  [[nodiscard]] unsigned count() const { return count_; }

 private:
  callback_listener* before_;
  unsigned count_ = 0;
};

class mistake_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void end_round(prng& rng) override {
    const audit_client& client = scene().any_client(rng);
    switch (rng.below(24)) {
      case 0:
        return throw_in_callbacks(client);
      case 1:
        return read_another_type(client);
      case 2:
        return take_another_type(client, rng);
      default:
        return;
    }
  }

 private:
  using text = std::optional<std::string>;

  void expect_error(const absl::Status& how, absl::StatusCode code, certainty due) const {
    if (how.code() == code && certainty_of(how) == due) return;
    scene().report("errors have causes", "a user's mistake ends with " + how.ToString());
  }

  void throw_in_callbacks(const audit_client& client) const {
    const expected_exceptions thrown;
    const auto fail = [](const auto& /*news*/) {
      throw std::runtime_error{"a mistake"};
    };
    const notice_count others;
    const value<std::string> setting{client.session(), name_};
    const subscription first = setting.on_change(fail);
    const subscription next = setting.on_change(others);
    const future<text> call = setting.get_and_set("changed");
    call.then(fail);
    call.then(others);
    const auto transformed = transform<void>(call, [fail](const auto& result) {
      fail(result);
      return absl::OkStatus();
    });
    const auto chained = chain<void>(call, [fail](const text& before) {
      fail(before);
      return ready_future<void>(absl::OkStatus());
    });
    for (const future<void>& each : {transformed, chained})
      expect_error(scene().finish(each), absl::StatusCode::kInternal, certainty::unknown);
    scene().value_of(setting.unset());
    const auto are_all_called = [&] {
      return thrown.count() == 5 && others.value() == 3;
    };
    if (!scene().wait_until(are_all_called, time_to_tell))
      scene().report("handles", "an exception of a callback is not logged, or hides another one");
  }

  void read_another_type(const audit_client& client) const {
    constexpr auto code = absl::StatusCode::kInvalidArgument;
    scene().value_of(value<std::string>{auditor(), name_}.set("no number"));
    const value<std::int64_t> number{client.session(), name_};
    expect_error(scene().finish(number.get()).status(), code, certainty::not_done);
    expect_error(scene().finish(number.get_and_set(1)).status(), code, certainty::unknown);
  }

  void take_another_type(const audit_client& client, prng& rng) const {
    const queue<std::string> texts{auditor(), name_ + " in a queue"};
    scene().value_of(texts.offer("first"));
    scene().value_of(texts.offer("second"));
    const queue<std::int64_t> numbers{client.session(), texts.name()};
    const bool polls = rng.chance(1, 2);
    const bool fails =
        polls ? !scene().finish(numbers.poll()).ok() : !scene().finish(numbers.take()).ok();
    static_cast<void>(scene().wait_until([&client] { return client.is_idle(); }, time_to_tell));
    const auto left = scene().value_of(texts.elements());
    if (!fails || left.size() != 2 || left.front().element != "first")
      scene().report("elements keep their places", "an unreadable element does not go back");
    scene().value_of(texts.clear());
  }

  const std::string name_ = absl::StrCat(free_prefix, "mistakes");
};

}  // namespace

const subject_maker audit_mistakes = make_subject<mistake_audit>;

}  // namespace atomix::sim
