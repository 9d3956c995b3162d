// SPDX-License-Identifier: Apache-2.0
// `atomix resource list|delete`: what all types have in common.
#include "resources/handle/handle.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"
#include "tools/resources/verb_output.hpp"

namespace atomix::tools::resource_command {
namespace {

// A resource whose type is only known now.
class any_resource : public handle {
 public:
  any_resource(const client& c, const resource_name& resource)
      : handle(c.session(), resource.name, resource.type) {}
};

int list(const client& c, const call_arguments& a) {
  const auto all = await(c.resources(), a.timeout);
  return show_table(a, all, {"name", "type"}, [](auto& r) { return table_row{r.name, r.type}; });
}

int remove(const client& c, const call_arguments& a) {
  const auto all = await(c.resources(), a.timeout);
  if (!all.ok()) return show(a, all.status());
  const auto found = std::find_if(
      all->begin(), all->end(), [&](const resource_name& one) { return one.name == a.name; });
  if (found != all->end()) return finish(a, any_resource{c, *found}.remove());
  say(absl::StrCat("There is no resource '", a.name, "'; see `atomix resource list`."));
  return exit_no;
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
}

}  // namespace atomix::tools::resource_command
