// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/catalog.hpp"

#include "sim/run/calls/call_book.hpp"
#include "sim/run/calls/workload_verdict.hpp"
#include "sim/service/cluster/score_machines.hpp"
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/workload/library_programs.hpp"
#include "sim/service/workload/resource_program.hpp"

#include "raft/base/check.hpp"

#include <numeric>
#include <utility>

namespace atomix::sim {
namespace {

std::vector<program_maker>& added_programs() {
  static std::vector<program_maker> all;
  return all;
}

class catalog_system final : public client_programs {
 public:
  explicit catalog_system(findings& f) : found_(f), book_(f.where()) {}

  resources::machine_registry machines() override {
    return with_last_score(resources::builtin_machines());
  }
  resources::machine_registry older_machines() override {
    return with_first_score(resources::builtin_machines());
  }
  std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) override {
    const auto types = resource_types();
    if (position > types.size())
      return added_programs().at(position - types.size() - 1)(std::move(parts), holdings);
    if (position == types.size()) return make_various_program(std::move(parts), holdings);
    return make_resource_program(types[position], std::move(parts), holdings);
  }

  observed begin_call(
      const std::string& host_name,
      std::string_view object,
      const std::string& f,
      const checker::value& argument) override {
    return book_.begin(host_name, object, f, argument);
  }
  void judge() override {
    if (const auto v = end_recording()) found_.add(v->property, v->sentence, v->where, v->happened);
  }
  own_calls own_history() override {
    static_cast<void>(end_recording());
    return recorded_;
  }

 private:
  // The programs of the catalog record only the transactions of one object. A run in which they
  // show too little still has its other checks.
  std::optional<violation> end_recording() {
    if (book_.size() == 0) return std::nullopt;
    recorded_.calls = book_.close();
    for (call_bar& call : recorded_.calls)
      call.has_result = call.is_ok();
    std::vector<std::size_t> all(recorded_.calls.size());
    std::iota(all.begin(), all.end(), 0);
    const auto model = checker::workload::make("list-append");
    const auto judged = judge_workload(*model, recorded_.calls.front().object(), all, recorded_);
    ATOMIX_CHECK(judged.ok(), "the transactions of the catalog fit their model");
    return judged->found;
  }

  findings& found_;
  call_book book_;
  own_calls recorded_;
};

catalog_programs& changeable_catalog() {
  static catalog_programs all = [] {
    catalog_programs made;
    for (const resource_type& each : resource_types())
      made.programs.emplace_back(each.name);
    made.programs.emplace_back("various");
    for (const library_entry& each : library_programs()) {
      made.programs.emplace_back(each.name);
      added_programs().emplace_back(each.make);
      ++made.added;
    }
    return made;
  }();
  return all;
}

}  // namespace

const catalog_programs& catalog() {
  return changeable_catalog();
}

std::unique_ptr<client_programs> begin_catalog(findings& found) {
  return std::make_unique<catalog_system>(found);
}

void add_to_catalog(const std::string& name, program_maker make) {
  changeable_catalog().programs.push_back(name);
  ++changeable_catalog().added;
  added_programs().push_back(std::move(make));
}

}  // namespace atomix::sim
