// SPDX-License-Identifier: Apache-2.0
/// \file The cluster of a drill that follows a run: an unexpected outcome is a violation of that
/// run.
#pragma once

#include "sim/operator/drills/drill_cluster.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <string>
#include <type_traits>

namespace atomix::sim {

class checked_cluster : public drill_cluster {
 public:
  using drill_cluster::drill_cluster;

  void expect(const char* rule, bool holds) const {
    if (!holds) report(absl::StrCat("it is not true that ", rule));
  }
  void expect_soon(const char* rule, const condition& holds) const {
    expect(rule, wait_until(holds));
  }
  /// Expects an error with this code whose message contains `words`.
  void expect_error(
      const char* what, const absl::Status& got, absl::StatusCode code, const char* words) const {
    if (got.code() == code && absl::StrContains(got.message(), words)) return;
    report(
        absl::StrCat(
            what,
            " ends with ",
            got.ToString(),
            ", not with ",
            absl::Status{code, words}.ToString()));
  }
  void expect_words(const char* what, const std::string& got, const std::string& words) const {
    if (!absl::StrContains(got, words))
      report(absl::StrCat(what, " is \"", got, "\", without \"", words, "\""));
  }
  /// Waits for the call, which must succeed, and returns its value.
  template <class T>
  T value_of(const char* what, const future<T>& call) const {
    const result_t<T> result = finish(call);
    if constexpr (std::is_void_v<T>) {
      expect_error(what, result, absl::StatusCode::kOk, "");
    } else {
      expect_error(what, result.status(), absl::StatusCode::kOk, "");
      return result.value_or(T{});
    }
  }

 private:
  void report(const std::string& sentence) const {
    context().report(drill_check, sentence, operator_name);
  }
};

}  // namespace atomix::sim
