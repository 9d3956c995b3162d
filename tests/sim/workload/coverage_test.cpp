// SPDX-License-Identifier: Apache-2.0
// Compares what the clients of campaigns send with the Protobuf descriptors: every operation of the
// catalog and every request of etcd's port must be sent, and each of their fields must vary.
#include "server/etcd/api.hpp"
#include "sim/run/run.hpp"
#include "sim/service/etcd/port_program.hpp"
#include "sim/service/resources/machine_messages.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/workload/catalog.hpp"

#include "resources/catalog.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

namespace atomix::sim {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

const std::set<std::string> constant_fields{
    // Today's handles always set these. Older ones did not, and their entries are still in logs.
    "multimap Listen: Listen.reads_bulk never varies",
    "queue Take: Take.accepts never varies",
    "tasks Work: Work.confirms never varies"};

// What was sent of some messages. Fields are told apart by the message that they are nested in.
class field_coverage {
 public:
  void expect(const std::string& group, const Descriptor& type) {
    expected_[absl::StrCat(group, " ", type.name())] = &type;
  }
  void add(const std::string& group, const any_message& sent) {
    const std::string root = absl::StrCat(group, " ", sent.GetDescriptor()->name());
    sent_.insert(root);
    add_fields(root, sent);
  }

  [[nodiscard]] std::set<std::string> gaps() const {
    std::set<std::string> all;
    for (const auto& [root, type] : expected_) {
      std::set<const Descriptor*> visited;
      sent_.contains(root) ? find_gaps(root, *type, visited, all)
                           : void(all.insert(root + " is never sent"));
    }
    return all;
  }

 private:
  struct seen_values {
    std::set<std::string> values;  // a few of them
    std::set<int> counts;          // of a field that is optional, in a oneof or repeated
  };

  static std::string name_of(const std::string& root, const FieldDescriptor& field) {
    return absl::StrCat(root, ": ", field.containing_type()->name(), ".", field.name());
  }

  void add_fields(const std::string& root, const any_message& m) {
    const google::protobuf::Reflection& fields = *m.GetReflection();
    for (int i = 0; i < m.GetDescriptor()->field_count(); ++i) {
      const FieldDescriptor* const field = m.GetDescriptor()->field(i);
      const bool is_absent = field->has_presence() && !fields.HasField(m, field);
      const int count =
          field->is_repeated() ? fields.FieldSize(m, field) : static_cast<int>(!is_absent);
      seen_[name_of(root, *field)].counts.insert(count);
      for (int position = 0; position < count; ++position)
        add_value(root, m, *field, field->is_repeated() ? position : -1);
    }
  }

  void add_value(
      const std::string& root, const any_message& m, const FieldDescriptor& field, int position) {
    const google::protobuf::Reflection& fields = *m.GetReflection();
    if (field.message_type() != nullptr) {
      return add_fields(
          root,
          position < 0 ? fields.GetMessage(m, &field)
                       : fields.GetRepeatedMessage(m, &field, position));
    }
    std::set<std::string>& values = seen_[name_of(root, field)].values;
    if (values.size() >= 2 && field.enum_type() == nullptr) return;
    std::string text;
    google::protobuf::TextFormat::PrintFieldValueToString(m, &field, position, &text);
    values.insert(std::move(text));
  }

  void find_gaps(
      const std::string& root,
      const Descriptor& type,
      std::set<const Descriptor*>& visited,
      std::set<std::string>& gaps) const {
    if (!visited.insert(&type).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
      const FieldDescriptor& field = *type.field(i);
      const std::string name = name_of(root, field);
      const seen_values seen = seen_.contains(name) ? seen_.at(name) : seen_values{};
      const bool may_be_absent = field.has_presence() || field.is_repeated();
      if ((may_be_absent && seen.counts.size() < 2)
          || (field.message_type() == nullptr && seen.values.size() < 2))
        gaps.insert(name + " never varies");
      for (int k = 0; field.enum_type() != nullptr && k < field.enum_type()->value_count(); ++k) {
        const std::string value{field.enum_type()->value(k)->name()};
        if (!seen.values.contains(value)) gaps.insert(absl::StrCat(name, " is never ", value));
      }
      if (field.message_type() != nullptr) find_gaps(root, *field.message_type(), visited, gaps);
    }
  }

  std::map<std::string, const Descriptor*> expected_;
  std::set<std::string> sent_;
  std::map<std::string, seen_values> seen_;
};

// Adds the calls of each run to the coverage.
class observed_catalog final : public client_programs {
 public:
  observed_catalog(findings& found, std::function<void(const recorded_call&)> observer)
      : catalog_(begin_catalog(found)), observer_(std::move(observer)) {}

  resources::machine_registry machines() override { return catalog_->machines(); }
  resources::machine_registry older_machines() override { return catalog_->older_machines(); }
  std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) override {
    return catalog_->make_program(position, std::move(parts), holdings);
  }
  void see_calls(const client_history& book) override {
    std::ranges::for_each(book.calls(), observer_);
  }

 private:
  std::unique_ptr<client_programs> catalog_;
  std::function<void(const recorded_call&)> observer_;
};

class campaign_coverage {
 public:
  campaign_coverage() {
    expect_catalog(resources::catalog{});
    expect_port();
    simulated_etcd::add_observed_port_program(
        [this](const std::string& method, const any_message& request) {
          fields_.add("etcd", request);
          unused_methods_.erase(method.substr(method.rfind('.') + 1));
        });
    about_ = describe_catalog({.models_every = 0});
    about_->is_users = true;
    about_->make_programs = [this](findings& found) {
      return std::make_unique<observed_catalog>(
          found, std::bind_front(&campaign_coverage::add, this));
    };
  }

  // A run of the default campaign, with one replica because replicas cost the time. Returns its
  // first violation, if any.
  [[nodiscard]] std::string run_seed(std::uint64_t seed) {
    run_options options = catalog_run({.focus = std::nullopt});
    options.seed = seed;
    options.time = 20 * second;
    options.nodes = 1;
    options.clients = 4;
    scenario drawn = scenario_of(options);
    // Most programs of one type make only calls that "various" makes too.
    std::erase_if(drawn.calls, [this](const planned_call& each) {
      const std::string& name = about_->programs.at(each.program);
      return name != "various" && name != "etcd" && name != "lock" && name != "giving-up";
    });
    if (drawn.calls.empty()) return {};
    options.about = about_;
    const run_report report = run(drawn, options);
    return report.ok() ? "" : report.violations.front().sentence;
  }

  [[nodiscard]] std::set<std::string> gaps() const {
    std::set<std::string> all = fields_.gaps();
    for (const std::string& each : unused_methods_)
      all.insert(each + " is never called");
    return all;
  }

 private:
  template <class... Messages>
  void expect_all(const std::string& group, resources::op_list<Messages...> /*list*/) {
    (fields_.expect(group, *Messages::descriptor()), ...);
  }

  template <template <class...> class List, class... Machines>
  void expect_catalog(List<Machines...> /*catalog*/) {
    (expect_all(std::string{Machines::type_name}, typename Machines::commands{}), ...);
    (expect_all(std::string{Machines::type_name}, typename Machines::queries{}), ...);
    (messages_.emplace(Machines::type_name, &messages_of<Machines>()), ...);
  }

  void expect_port() {
    namespace kv = resources::store::proto;
    expect_all("etcd", resources::op_list<kv::Range, kv::Put, kv::Remove, kv::Txn, kv::Compact>{});
    const google::protobuf::FileDescriptor& api = *server::etcd::api::Empty::descriptor()->file();
    for (int i = 0; i < api.message_type_count(); ++i) {
      const Descriptor& type = *api.message_type(i);
      if (std::string_view{type.name()}.ends_with("Request")) fields_.expect("etcd", type);
    }
  }

  void add(const recorded_call& call) {
    const auto type = messages_.find(call.resource.type);
    if (type == messages_.end()) return;
    const auto sent =
        (call.is_query ? type->second->queries : type->second->commands).decode(call.operation);
    if (sent != nullptr) fields_.add(call.resource.type, *sent);
  }

  field_coverage fields_;
  std::map<std::string, const machine_messages*> messages_;
  std::shared_ptr<cluster_description> about_;
  // Those that share their request with another one, or have an empty one.
  std::set<std::string> unused_methods_{
      "Lease/LeaseRevoke",
      "Lease/LeaseTimeToLive",
      "Lease/LeaseKeepAlive",
      "Lease/LeaseLeases",
      "Election/Proclaim",
      "Election/Resign",
      "Election/Leader",
      "Election/Observe",
      "Cluster/MemberList",
      "Maintenance/Status",
      "Maintenance/Defragment",
      "Auth/AuthStatus",
      "Health/Check"};
};

TEST(coverage, a_field_with_one_value_is_a_gap) {
  resources::store::proto::Txn txn;
  field_coverage fields;
  fields.expect("test", *txn.GetDescriptor());
  EXPECT_EQ(fields.gaps(), std::set<std::string>{"test Txn is never sent"});
  fields.add("test", txn);
  txn.add_compare()->set_key("a");
  txn.add_compare()->set_key("b");
  fields.add("test", txn);
  const std::set<std::string> gaps = fields.gaps();
  EXPECT_FALSE(gaps.contains("test Txn: Txn.compare never varies"));
  EXPECT_FALSE(gaps.contains("test Txn: Compare.key never varies"));
  EXPECT_TRUE(gaps.contains("test Txn: Compare.range_end never varies"));
  EXPECT_TRUE(gaps.contains("test Txn: Compare.target is never LEASE"));
  EXPECT_TRUE(gaps.contains("test Txn: Step.request_txn never varies"));
}

TEST(coverage, campaigns_vary_every_field_of_every_operation) {
  constexpr std::uint64_t seeds_min = 20;
  constexpr std::uint64_t seeds_max = 170;
  static campaign_coverage campaign;  // the catalog keeps the program of etcd's port
  std::uint64_t seed = 0;
  while (seed < seeds_min || (seed < seeds_max && campaign.gaps() != constant_fields))
    ASSERT_EQ(campaign.run_seed(++seed), "") << "seed " << seed;
  RecordProperty("seeds", static_cast<int>(seed));
  EXPECT_EQ(absl::StrJoin(campaign.gaps(), "\n"), absl::StrJoin(constant_fields, "\n"));
}

}  // namespace
}  // namespace atomix::sim
