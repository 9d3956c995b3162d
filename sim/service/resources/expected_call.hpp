// SPDX-License-Identifier: Apache-2.0
/// \file The check of one public call. It states, independently of the handle, the operation that
/// the call must send, and how its result follows from the reply:
///
///   command<proto::Add, proto::Answer>(element, ttl).from(it().add(element, ttl));
///
/// The left side is evaluated first, and captures what the handle sends until `from` is called.
/// The history and the specifications check the way from the operation to its reply.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/call_monitor.hpp"
#include "sim/service/resources/call_text.hpp"
#include "sim/service/resources/call_wrapper.hpp"
#include "sim/service/resources/edn_values.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::sim {

struct expected_operation {
  const google::protobuf::Descriptor* type = nullptr;  ///< null: the deletion of the resource
  std::string fields = {};                             ///< see `text_of_message`
  std::optional<consistency> level = {};               ///< absent: a command
  bool is_invalid = false;  ///< the handle must refuse the arguments, and send nothing
};

/// Results are given as text (`as_text`). An error of the reply must be the result as it is.
class expected_call {
 public:
  /// Returns the result of the waiting call `request` if `event` ends it; else an empty text.
  using ending = std::function<std::string(std::uint64_t request, const any_message& event)>;

  expected_call(calling_client& by, std::shared_ptr<call_monitor> monitor, expected_operation what);

  /// Sets how the result follows from the reply; by default it is `ok`. An empty text means that
  /// the call waits for an event.
  template <class Reply>
  expected_call& gives(std::function<std::string(const Reply&)> result) {
    return gives_text([result = std::move(result)](const std::string& reply) {
      return result(parsed<Reply>(reply));
    });
  }
  expected_call& or_ends_with(ending result);
  /// Expects that the call succeeds only after an `events_handled` that follows the reply.
  expected_call& after_events_are_handled();
  /// Expects that the handle repeats the operation while too many calls are under way.
  expected_call& with_retry();
  /// Expects that no fence stops the command, because it waits for a grant or an element.
  expected_call& ignores_fence();
  expected_call& invalid_if(bool is_invalid);

  /// Checks the operation now, and the result when it is there.
  template <class T>
  future<T> checked(const future<T>& call) {
    check_operation(true);
    call.then([shared = state_](const result_t<T>& result) {
      check_result(*shared, status_of(result), as_text(result));
    });
    return call;
  }
  /// Like `checked`, and the client waits for the call. Its `call_wrapper` may give the call up.
  /// A command whose result the generator needs is given up only as the last call of its session.
  template <class T>
  void from(const future<T>& call, const inspection<T>& inspect = {}) {
    if (!is_given_up(inspect != nullptr)) return wait_for_call(by_, checked(call), inspect);
    check_operation(true);
    by_.call_began();
    by_.wrapper().wrap(*monitor_, call, [&by = by_, shared = state_, inspect](const auto& result) {
      const absl::Status how = check_given_up(*shared, status_of(result), as_text(result));
      if (inspect) inspect(result);
      by.call_ended(how);
    });
  }
  /// For calls that return no future: checks only the first operation since the capture began.
  void was_sent() { check_operation(false); }
  template <class T>
  [[nodiscard]] T made(T result) {
    was_sent();
    return result;
  }

 private:
  struct state;

  expected_call& gives_text(std::function<std::string(const std::string& reply)> result);
  void check_operation(bool is_only_one);
  [[nodiscard]] bool is_given_up(bool has_inspection) const;
  static void check_result(state& call, const absl::Status& how, const std::string& text);
  /// Returns `how`, without an unknown outcome that is due to giving up.
  static absl::Status check_given_up(state& call, const absl::Status& how, const std::string& text);

  calling_client& by_;
  std::shared_ptr<call_monitor> monitor_;
  std::shared_ptr<state> state_;
};

}  // namespace atomix::sim
