// SPDX-License-Identifier: Apache-2.0
// Runs an experiment without a cluster, for browser_test.py. ATOMIX_REPORT says where its report
// goes.
#include <cstdio>
#include <stdexcept>
#include <string>
#include <string_view>

#include "tests/sim/testing/small_store.hpp"

namespace {

namespace store = atomix::testing::small_store;

std::string words_of(std::string_view message) {
  if (message.contains("key/b")) throw std::runtime_error("not this key");
  return "<i>says</i> " + std::string(message);
}

atomix::task<absl::Status> object_late(atomix::context& c) {
  c.require(false, "the <u>audit</u> passes", "it does not");
  co_return absl::OkStatus();
}

}  // namespace

int main(int count, char** arguments) {
  const bool fails_a_claim = count > 1 && std::string_view{arguments[1]} == "claim";
  const auto make = [fails_a_claim] {
    if (!fails_a_claim) return store::forgetful().describe_messages(words_of);
    // No write is lost here, because the page would open at that earlier failure.
    return store::nodes(true)
        .without_cluster()
        .linearizable("key/*", "register", 0)
        .nodes("auditor", 1, object_late, {.after_faults = true});
  };
  std::puts(atomix::testing::check(make, store::one_run()).report.c_str());
}
