// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::testing`: runs a user's resources and programs in the simulator, injects faults,
/// and checks the user's claims. This is the only header that users need.
///
///     testing::experiment bank() {
///       return testing::experiment{}.machine<bank::machine>().program("pay", pay);
///     }
///     TEST(bank, keeps_its_money) {
///       const auto r = atomix::testing::check(bank, {.runs = 200});
///       ASSERT_TRUE(r.ok()) << r;
///     }
///
/// Every run is checked for what `docs/internals/checks.md` names: that replicas agree, that every
/// answer is the one which the committed log gives at that position (so histories are linearizable,
/// with the machine as its own model), that events come in order, that the cluster recovers.
#pragma once

#include "sim/testing/client.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/testing/plan.hpp"
#include "sim/testing/result.hpp"
#include "sim/testing/task.hpp"

#include <cstdint>
#include <string_view>

namespace atomix::testing {

/// Runs one seed after the other, until one fails; then shrinks that run. The first seed and the
/// failing one are executed twice: if the two differ, the finding is "determinism". The test also
/// fails if something that it asks for was not checked: see `result::is_unknown`.
///
/// The seed goes to the standard error before shrinking, and if the test crashes, hangs or is
/// interrupted. `run` and `replay` print it too. Several threads may call these functions at once.
///
/// Environment variables override the options: ATOMIX_SEED=N runs only that seed,
/// ATOMIX_REPLAY=FILE only what a failure left behind, ATOMIX_RUNS=N another number of them;
/// ATOMIX_TRACE=FILE writes the trace of that run there. ATOMIX_REPORT=DIR leaves a report page and
/// a history of that run, or of a failure. ATOMIX_PLAN=FILE sets `options::plan_file`, and
/// ATOMIX_DISK `options::disk`. With ATOMIX_WORLD=real this is `torture`. ATOMIX_JOBS sets
/// `options::jobs`, and ATOMIX_SHARD=3/16 runs a part of the seeds: see docs/use/campaigns.md.
///
/// Requires: `what` returns the same experiment every time. An option that is out of range is
///           reported in the result.
[[nodiscard]] result check(const experiment_maker& what, const options& how = {});

/// One run against real processes on this host, in real time: replicas and
/// `experiment::process` are copies of this program, while clients and claims stay in it. Data are
/// kept below the working directory, and stay after a failure, with a report. Nothing is shrunk.
/// Requires: this program runs no other thread.
[[nodiscard]] result torture(const experiment_maker& what, const options& how = {});

/// Runs the plan that `how.seed` draws once, without shrinking. Environment variables are ignored.
[[nodiscard]] result run(const experiment_maker& what, const options& how);
/// Runs exactly this plan once, without shrinking. Of the environment, only ATOMIX_REPORT counts.
[[nodiscard]] result run(const experiment_maker& what, const plan& how);
/// Replays the text of a `result::repro`, so that an old failure can be kept as a test.
[[nodiscard]] result replay(const experiment_maker& what, std::string_view repro);

/// The plan that `how.seed` draws. Throws std::invalid_argument for a wrong `plan_file`.
[[nodiscard]] plan draw_plan(const experiment_maker& what, const options& how);

}  // namespace atomix::testing
