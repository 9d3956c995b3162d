// SPDX-License-Identifier: Apache-2.0
#include "actors/state/replica_state.hpp"

#include "actors/rules/features.hpp"

#include "resources/state/state.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <optional>
#include <tuple>
#include <utility>

namespace atomix::actors {
namespace {

absl::Status shape_mismatch(
    const std::string& path, const std::string& what, const char* remedy = "") {
  return absl::FailedPreconditionError(
      absl::Substitute(
          "$0: this program describes the state of $1 in another way than the one that wrote the "
          "snapshot. Use that program$2",
          path,
          what,
          remedy));
}

absl::Status missing_feature(const std::string& path, const std::string& feature) {
  return absl::FailedPreconditionError(
      absl::Substitute(
          "$0: the snapshot needs '$1', which this program does not have. Run a program that has "
          "it",
          path,
          feature));
}

absl::Status malformed(const std::string& path) {
  return absl::DataLossError(
      absl::StrCat(path, ": the blocks of the snapshot are whole, but not what a replica writes"));
}

std::string shape_of_tables() {
  return resources::shape_of<std::tuple<resources::session_table&, resources::directory&>>();
}

bool decode_label_of_tables(std::string_view label, std::uint64_t& used_revision) {
  const std::string shape = shape_of_tables();
  if (!label.starts_with(shape)) return false;
  return label == shape || resources::load_from(label.substr(shape.size()), used_revision);
}

class state_loader {
 public:
  state_loader(
      raft::snapshot_reader& from,
      const resources::machine_registry& registry,
      decoded_snapshot& into)
      : from_(from), path_(from.path()), registry_(registry), into_(into) {}

  absl::Status run() {
    if (auto s = load_tables(); !s.ok()) return s;
    while (into_.machines.size() < into_.directory.size())
      if (auto s = load_machine(); !s.ok()) return s;
    const auto rest = from_.next();
    if (!rest.ok()) return rest.status();
    return rest->has_value() ? malformed(path_) : absl::OkStatus();
  }

  /// Loads the sessions and the directory.
  absl::Status load_tables() {
    into_.start = from_.start();
    into_.bytes = from_.bytes();
    const auto label = part();
    if (!label.ok()) return label.status();
    if (!decode_label_of_tables(*label, into_.used_revision))
      return shape_mismatch(path_, "sessions");
    const auto replica = part();
    if (!replica.ok()) return replica.status();
    auto all = std::tie(into_.sessions, into_.directory);
    return resources::load_from(*replica, all) ? absl::OkStatus() : malformed(path_);
  }

 private:
  absl::StatusOr<std::string> part() {
    auto next = from_.next();
    if (!next.ok()) return next.status();
    if (!next->has_value()) return malformed(path_);
    return **std::move(next);
  }

  absl::Status load_machine() {
    const auto bytes = part();
    if (!bytes.ok()) return bytes.status();
    const std::optional<machine_label> label = decode_label(*bytes);
    if (!label || !into_.directory.has(label->number)) return malformed(path_);
    const std::string& type = into_.directory.at(label->number).type;
    const resources::type_version in_force = version_in_force(into_.start.members, type);
    std::shared_ptr<resources::machine_host> host = registry_.make(type);
    if (host == nullptr || host->own_version() < in_force)
      return missing_feature(path_, feature_of_version(type, host == nullptr ? 0 : in_force));
    if (label->stayed_at) {
      host->stay_at(*label->stayed_at);
    } else if (!planted(bug::snapshot_needs_own_version)) {
      host->begin_at(in_force);
    }
    if (host->state_shape() != label->shape) {
      return shape_mismatch(
          path_,
          absl::StrCat("resources of type '", type, "'"),
          ", or declare the change as a new version of the type: since<N>() for added fields, "
          "'earlier' and migrate() for others");
    }
    if (auto s = read_into(*host); !s.ok()) return s;
    if (auto smaller = host->next_deadline() ? nullptr : host->dormant()) host = std::move(smaller);
    return into_.machines.emplace(label->number, host).second ? absl::OkStatus() : malformed(path_);
  }

  absl::Status read_into(resources::machine_host& host) {
    absl::Status status = from_.begin_part().status();
    if (!status.ok()) return status;
    resources::state_reader pieces{[&] {
      const auto piece = from_.piece();
      status.Update(piece.status());
      return piece.value_or(std::string_view{});
    }};
    if (!host.read(pieces)) status.Update(malformed(path_));
    return status;
  }

  raft::snapshot_reader& from_;
  const std::string& path_;
  const resources::machine_registry& registry_;
  decoded_snapshot& into_;
};

}  // namespace

// Only the label of a failed migration has a third field, so that earlier versions read all others.
std::string encode_label(const machine_label& label) {
  std::string bytes = resources::saved(std::tie(label.number, label.shape));
  return label.stayed_at ? bytes + resources::saved(*label.stayed_at) : bytes;
}

std::optional<machine_label> decode_label(const std::string& bytes) {
  machine_label label;
  auto usual = std::tie(label.number, label.shape);
  if (resources::load_from(bytes, usual)) return label;
  label = {};
  auto longer = std::tie(label.number, label.shape, label.stayed_at.emplace());
  return resources::load_from(bytes, longer) ? std::optional{label} : std::nullopt;
}

// The revision is 0 until all members have version 1 of the store, so earlier releases can read
// this.
std::string label_of_tables(std::uint64_t used_revision) {
  return shape_of_tables() + (used_revision == 0 ? "" : resources::saved(used_revision));
}

absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_tables(
    raft::file_system& files, const std::string& path) {
  const auto reader = raft::snapshot_reader::open(files, path);
  if (!reader.ok()) return reader.status();
  auto loaded = std::make_shared<decoded_snapshot>();
  if (auto s = state_loader{**reader, {}, *loaded}.load_tables(); !s.ok()) return s;
  return loaded;
}

absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_state(
    raft::snapshot_reader& from, const resources::machine_registry& registry) {
  auto loaded = std::make_shared<decoded_snapshot>();
  if (auto s = state_loader{from, registry, *loaded}.run(); !s.ok()) return s;
  sometimes(probe::snapshot_loaded);
  return loaded;
}

absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_state(
    raft::file_system& files,
    const std::string& path,
    const resources::machine_registry& registry) {
  const auto reader = raft::snapshot_reader::open(files, path);
  if (!reader.ok()) return reader.status();
  return load_state(**reader, registry);
}

}  // namespace atomix::actors
