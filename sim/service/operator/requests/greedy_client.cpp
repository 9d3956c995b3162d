// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/greedy_client.hpp"

#include "sim/service/operator/context/standalone_client.hpp"

#include "resources/counter/counter.hpp"
#include "resources/queue/queue.hpp"

#include <absl/strings/str_cat.h>

#include <vector>

namespace atomix::sim {
namespace {

constexpr std::size_t elements = 4;
constexpr sim_duration total_work = 3 * second;
constexpr sim_duration others_wait_max = 1 * second;

class greedy_run {
 public:
  explicit greedy_run(operator_context& context) : context_(context) {}

  [[nodiscard]] bool prepare() {
    for (std::size_t i = 0; i < elements; ++i)
      if (!context_.succeeds(list_.offer("element"), 5 * second)) return false;
    return context_.succeeds(number_.add_and_get(1), 5 * second);
  }

  void execute(sim_duration each, std::uint64_t mix) {
    const std::size_t entries_before = context_.cluster.properties().log().size();
    context_.world.set_visit_time(each / elements);
    // Calls beyond the limits of the session are refused at once.
    std::vector<future<bool>> all;
    while (all.size() * each < total_work)
      all.push_back(all.size() % 4 < mix ? list_.contains("none") : list_.remove("none"));
    const auto is_over = [&all] {
      return std::ranges::all_of(all, &future<bool>::is_ready);
    };
    const sim_time until = context_.world.now() + 10 * total_work;
    while (!is_over() && !context_.world.halted()) {
      if (!context_.succeeds(number_.add_and_get(1), others_wait_max))
        report("delays another client");
      if (context_.world.now() > until) report("gets no answers");
      context_.wait(200 * millisecond);
    }
    context_.world.set_visit_time(0);
    if (greedy_.session().state() == session_state::expired) report("loses its session");
    const auto& log = context_.cluster.properties().log();
    if (log.back().entry.id.term != log[entries_before - 1].entry.id.term)
      report("causes an election");
  }

 private:
  void report(const char* what) const {
    context_.report("fairness", absl::StrCat("a greedy client ", what));
  }

  operator_context& context_;
  standalone_client greedy_{context_, client_options_for(context_.cluster)};
  standalone_client modest_{context_, client_options_for(context_.cluster)};
  queue<> list_{greedy_.shared_session(), "greedy"};
  counter number_{modest_.shared_session(), "modest"};
};

}  // namespace

void run_greedy_client(operator_context& context, const fault& f) {
  // A queue would turn features on, so skip this during an upgrade.
  if (context.cluster.options().has_upgrade() || !context.wait_until_steady(3 * second)) return;
  greedy_run run{context};
  if (!run.prepare()) return;
  context.announce(f, {{}, "a client is greedy"}, [] { return true; });
  run.execute((8 + f.detail % 13) * millisecond, f.detail % 4);
}

}  // namespace atomix::sim
