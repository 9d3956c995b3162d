// SPDX-License-Identifier: Apache-2.0
// Which versions are refused, and the names of features that a member of 0.13.0 reads.
#include "actors/base/oldest_peer.hpp"

#include "actors/base/version.hpp"
#include "actors/rules/features.hpp"

#include "resources/host/machine_registry.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace atomix::actors::oldest_peer_test {
namespace {

TEST(oldest_peer, versions_are_compared_as_numbers) {
  for (const char* release : {"0.13.0", "0.13.7", "0.100.0", "1.0.0", version})
    EXPECT_TRUE(check_member_version("n2", release).ok()) << release;
  for (const char* release : {"", "0.3.0", "0.9.0", "0.12.99", "13", "new"})
    EXPECT_TRUE(absl::IsFailedPrecondition(check_member_version("n2", release))) << release;
}

// The names are spelt out, so that a change of a constant fails here.
TEST(oldest_peer, a_member_names_all_features_of_0_13) {
  const std::set<std::string> all = features_of(resources::builtin_machines());
  const std::set<std::string> logged = logged_features(all);
  for (const char* feature :
       {"takes over leadership",
        "compares states",
        "compares quiet states",
        "reports room",
        "grants reads",
        "relays clients",
        "tells its time"}) {
    EXPECT_TRUE(all.contains(feature)) << feature;
    EXPECT_FALSE(logged.contains(feature)) << feature;
  }
  for (const char* feature :
       {"format 2",
        "keep-alives of several sessions",
        "snapshots",
        "learners replace voters",
        "notices of deletions",
        "kinds of members",
        "goal of balancing"})
    EXPECT_TRUE(logged.contains(feature)) << feature;
}

}  // namespace
}  // namespace atomix::actors::oldest_peer_test
