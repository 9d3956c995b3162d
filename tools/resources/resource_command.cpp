// SPDX-License-Identifier: Apache-2.0
// `atomix resource list|delete|prune`: what all types have in common.
#include "resources/barrier/barrier.hpp"
#include "resources/election/election.hpp"
#include "resources/handle/handle.hpp"
#include "resources/lock/lock.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"
#include "resources/topic/topic.hpp"

#include <absl/strings/str_cat.h>

#include <cstdint>
#include <utility>
#include <vector>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/resources/verb_output.hpp"

namespace atomix::tools::resource_command {
namespace {

// A handle for a resource whose type is only known at run time.
class any_resource : public handle {
 public:
  any_resource(const client& c, const resource_name& resource)
      : handle(c.session(), resource.name, resource.type) {}
};

int list(const client& c, const call_arguments& a) {
  const auto all =
      read_in_parts<resource_name>([&](const resource_name* behind, std::size_t count) {
        return await(c.resources_after(behind == nullptr ? "" : behind->name, count), a.timeout);
      });
  return show_table(a, all, {"name", "type"}, [](auto& r) { return table_row{r.name, r.type}; });
}

int remove(const client& c, const call_arguments& a) {
  const auto first = await(c.resources_after("", 1, a.name), a.timeout);
  if (!first.ok()) return show(a, first.status());
  if (!first->empty() && first->front().name == a.name)
    return finish(a, any_resource{c, first->front()}.destroy());
  say(absl::StrCat("There is no resource '", a.name, "'; see `atomix resource list`."));
  return exit_no;
}

struct prune_call {
  future<bool> is_gone;
  bool may_be_unknown = false;  // a cluster that can prune the other types may not know this one
};

std::vector<prune_call> prune_each(const client& c, const std::vector<resource_name>& all) {
  std::vector<prune_call> calls;
  for (const auto& [name, type] : all) {
    if (type == lock::type_name) calls.push_back({c.get<lock>(name).prune()});
    if (type == shared_lock::type_name) calls.push_back({c.get<shared_lock>(name).prune()});
    if (type == election::type_name) calls.push_back({c.get<election>(name).prune()});
    if (type == topic<>::type_name) calls.push_back({c.get<topic<>>(name).prune()});
    if (type == semaphore::type_name) calls.push_back({c.get<semaphore>(name).prune(), true});
    if (type == barrier::type_name) calls.push_back({c.get<barrier>(name).prune(), true});
  }
  return calls;
}

int prune(const client& c, const call_arguments& a) {
  constexpr std::size_t at_once = 1'000;
  std::uint64_t removed = 0;
  bool has_skipped = false;
  const auto give_up = [&](const absl::Status& why) {
    if (removed != 0)
      say(absl::StrCat("Removed ", removed, " so far. The command may be repeated."));
    return show(a, why);
  };
  for (std::string after;;) {
    const auto part = await(c.resources_after(after, at_once, a.name), a.timeout);
    if (!part.ok()) return give_up(part.status());
    if (part->empty()) return show(a, absl::StatusOr<std::uint64_t>{removed});
    for (const prune_call& call : prune_each(c, *part)) {
      const absl::StatusOr<bool> is_gone = await(call.is_gone, a.timeout);
      const bool is_skipped = call.may_be_unknown && absl::IsInvalidArgument(is_gone.status());
      if (is_skipped && !std::exchange(has_skipped, true))
        say("Semaphores and barriers stay: to prune them, upgrade all members of the cluster.");
      // The name may have another type by now.
      if (!is_gone.ok() && !is_skipped && !absl::IsFailedPrecondition(is_gone.status()))
        return give_up(is_gone.status());
      removed += is_gone.value_or(false) ? 1U : 0U;
    }
    after = part->back().name;
  }
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "resource", "All resources, whatever their type");
  const auto listing = std::make_shared<call_arguments>();
  CLI::App& list_verb =
      add_question(noun, "list", "Print the names of all resources with their types", *listing);
  add_no_header(list_verb, listing->output);
  on_call<call_arguments>(list_verb, listing, exit_code, list);
  const auto removal = std::make_shared<call_arguments>();
  removal->failed = exit_no_answer;
  CLI::App& delete_verb = add_verb(
      noun,
      "delete",
      "Delete a resource of any type with its listeners; exit code 1 if there is none. Locks and\n"
      "elections are lost to those who hold them",
      *removal);
  on_call<call_arguments>(delete_verb, removal, exit_code, remove);
  const auto pruning = std::make_shared<call_arguments>();
  CLI::App& prune_verb = add_question(
      noun,
      "prune",
      "Remove the locks, semaphores, barriers, elections and topics that nobody holds, waits for\n"
      "or listens to, and that keep no total or count; print how many",
      *pruning);
  prune_verb.add_option("PREFIX", pruning->name, "Only names that begin with this");
  on_call<call_arguments>(prune_verb, pruning, exit_code, prune);
}

}  // namespace atomix::tools::resource_command
