// SPDX-License-Identifier: Apache-2.0
#include "sim/report/check_names.hpp"

#include <algorithm>
#include <iterator>

namespace atomix::sim {
namespace {

struct renamed {
  std::string_view now;
  std::string_view first;
};

constexpr renamed all_renamed[] = {
    {"check quorum", "leads with a majority"},
    {"closed sessions end", "closings"},
    {"committed entries are durable", "committed is durable"},
    {"committed entries survive elections", "committed for good"},
    {"equal state at equal index", "equal machines"},
    {"leader stickiness", "leaders are stuck to"},
    {"lost connections", "peers are lost"},
    {"peers reconnect", "peers find back"},
    {"pre-vote before elections", "campaigns are allowed"},
    {"random election timeouts", "timeouts are drawn"},
    {"read index", "read point"},
    {"redundant appends", "repetitions"},
    {"reported leaders exist", "known leaders lead"},
    {"state follows from the log", "machines"},
    {"terms begin with an election", "terms begin with a campaign"},
    {"unknown outcomes", "outcomes"},
    {"valid requests are served", "refusals"},
    {"vote requests get replies", "ballots are answered"},
    {"votes and acknowledgements are durable", "promises are durable"},
    {"votes and acknowledgements survive restarts", "promises survive"},
    {"votes for up-to-date logs", "votes for recent logs"},
    {"votes reset the election timeout", "voters wait"},
};

}  // namespace

std::string_view first_name_of(std::string_view check) {
  const auto* const found = std::ranges::find(all_renamed, check, &renamed::now);
  return found == std::end(all_renamed) ? check : found->first;
}

}  // namespace atomix::sim
