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
#include <optional>
#include <utility>
#include <vector>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::resource_command {
namespace {

// A handle for a resource whose type is only known at run time.
class any_resource : public handle {
 public:
  any_resource(const client& c, const resource_name& resource)
      : handle(c.session(), resource.name, resource.type) {}
};

int list(const client& c, const call_arguments& a) {
  const auto read_part = [&](const resource_name* behind, std::size_t count) {
    return await(c.resources_after(behind == nullptr ? "" : behind->name, count), a.timeout);
  };
  const auto all =
      read_in_parts<resource_name>(read_part, [](const resource_name& r) { return r.name.size(); });
  return show_table(a, all, {"name", "type"}, [](auto& r) { return table_row{r.name, r.type}; });
}

struct removal_arguments : call_arguments {
  bool is_forced = false;
};

int remove(const client& c, const removal_arguments& a) {
  const auto first = await(c.resources_after("", 1, a.name), a.timeout);
  if (!first.ok()) return show(a, first.status());
  if (!first->empty() && first->front().name == a.name) {
    const any_resource found{c, first->front()};
    return finish(a, a.is_forced ? found.force_destroy() : found.destroy());
  }
  say(absl::StrCat("There is no resource '", a.name, "'; see `atomix resource list`."));
  return exit_no;
}

std::optional<future<bool>> prune_one(const client& c, const resource_name& resource) {
  const auto& [name, type] = resource;
  if (type == lock::type_name) return c.get<lock>(name).prune();
  if (type == shared_lock::type_name) return c.get<shared_lock>(name).prune();
  if (type == election::type_name) return c.get<election>(name).prune();
  if (type == topic<>::type_name) return c.get<topic<>>(name).prune();
  if (type == semaphore::type_name) return c.get<semaphore>(name).prune();
  if (type == barrier::type_name) return c.get<barrier>(name).prune();
  return std::nullopt;
}

/// Adds the number of removed resources to `removed`, also if a call fails.
absl::Status prune_part(
    const client& c,
    const call_arguments& a,
    const std::vector<resource_name>& part,
    std::uint64_t& removed) {
  std::vector<future<bool>> calls;
  for (const resource_name& each : part)
    if (auto call = prune_one(c, each)) calls.push_back(*std::move(call));
  absl::Status first_error;
  for (const future<bool>& call : calls) {
    const absl::StatusOr<bool> is_gone = await(call, a.timeout);
    removed += is_gone.value_or(false) ? 1U : 0U;
    // With failed_precondition, the name has another type by now.
    if (is_gone.ok() || absl::IsFailedPrecondition(is_gone.status())) continue;
    first_error.Update(is_gone.status());
    if (!absl::IsPermissionDenied(is_gone.status())) break;
  }
  return first_error;
}

int prune(const client& c, const call_arguments& a) {
  constexpr std::size_t at_once = 1'000;
  std::uint64_t removed = 0;
  for (std::string after;;) {
    const auto part = await(c.resources_after(after, at_once, a.name), a.timeout);
    if (part.ok() && part->empty()) return show(a, absl::StatusOr<std::uint64_t>{removed});
    if (const absl::Status done = part.ok() ? prune_part(c, a, *part, removed) : part.status();
        !done.ok()) {
      if (removed != 0)
        say(absl::StrCat("Removed ", removed, " so far. The command may be repeated."));
      return show(a, done);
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
  const auto removal = std::make_shared<removal_arguments>();
  removal->failed = exit_no_answer;
  CLI::App& delete_verb = add_verb(
      noun,
      "delete",
      "Delete a resource of any type with its listeners; exit code 1 if there is none. A lock,\n"
      "semaphore, election or group is refused while it has a holder or leader",
      *removal);
  delete_verb.add_flag("--force", removal->is_forced, force_deletion_help);
  on_call<removal_arguments>(delete_verb, removal, exit_code, remove);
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
