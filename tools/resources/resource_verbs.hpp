// SPDX-License-Identifier: Apache-2.0
/// \file The verbs of a resource type, as most types have them: each makes one call of a handle.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "tools/cli/arguments.hpp"
#include "tools/cli/follow.hpp"

namespace atomix::tools {

/// `Arguments` is a `follow_arguments` with what the verbs of this type take.
template <class Handle, class Arguments>
class resource_verbs {
 public:
  using options = void (*)(CLI::App& verb, Arguments& into);
  using call = int (*)(const Handle& resource, const Arguments& given);
  using print_changes = subscription (*)(const Handle& of, const line_sink& print);

  resource_verbs(CLI::App& noun, int& exit_code) : noun_(noun), exit_code_(exit_code) {}

  /// `take` adds what the verb takes besides the name of the resource.
  void add(const std::string& name, const std::string& description, options take, call make) {
    const auto a = std::make_shared<Arguments>();
    CLI::App& verb = add_verb(noun_, name, description, *a);
    take(verb, *a);
    on_call<Arguments>(verb, a, exit_code_, [make](const client& c, const Arguments& given) {
      return make(c.get<Handle>(given.name), given);
    });
  }
  void add_delete() {
    add(
        "delete",
        "Delete the resource with its listeners",
        [](CLI::App&, Arguments&) {},
        [](const Handle& resource, const Arguments& a) {
          return finish(a, static_cast<const handle&>(resource).remove());
        });
  }
  void add_follow_verb(
      const std::string& name, const std::string& description, print_changes subscribe) {
    const auto a = std::make_shared<Arguments>();
    CLI::App& verb = add_verb(noun_, name, description, *a);
    add_follow(verb, *a);
    verb.callback([a, subscribe, &exit_code = exit_code_] {
      exit_code = follow(*a, [&](const client& c, const line_sink& print) {
        return subscribe(c.get<Handle>(a->name), print);
      });
    });
  }

 private:
  CLI::App& noun_;
  int& exit_code_;
};

/// For `add`: nothing besides the name.
template <class Arguments>
void no_options(CLI::App& /*verb*/, Arguments& /*into*/) {}

}  // namespace atomix::tools
