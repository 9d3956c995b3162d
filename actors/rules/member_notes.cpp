// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/member_notes.hpp"

#include "raft/storage/reserve.hpp"
#include "raft/storage/text_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <absl/strings/strip.h>

#include <memory>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

constexpr absl::string_view value_line = "value ";

const char* file_name_of(note which) {
  switch (which) {
    case note::renewed:
      return "renewed";
    case note::former_addresses:
      return "former-addresses";
    case note::duplicate:
      return "duplicate";
    case note::copy:
      return "copy";
    case note::reserve:
      return "reserve-member";
    case note::wrong_state:
      return "wrong-state";
  }
  return "";
}

}  // namespace

member_notes::member_notes(raft::file_system& files, std::string directory, std::string uuid)
    : files_(&files), directory_(std::move(directory)), uuid_(std::move(uuid)) {}

std::string member_notes::path_of(note which) const {
  return absl::StrCat(directory_, "/", file_name_of(which));
}

absl::StatusOr<note_values> member_notes::read(note which) const {
  const auto text = raft::read_text(*files_, path_of(which));
  if (!text.ok()) return text.status();
  note_values values;
  if (!text->has_value()) return values;
  if (!raft::matches_checksum(**text)) {
    if (which == note::wrong_state) return note_values{"see its log, as its disk was full"};
    return absl::DataLossError(
        absl::StrCat(
            path_of(which),
            " is damaged: it does not match its own checksum. Start this member with an empty data "
            "directory: it gets the data from the others."));
  }
  const std::vector<absl::string_view> lines = absl::StrSplit(**text, '\n');
  if (lines.front() != absl::StrCat("uuid ", uuid_)) return values;
  for (absl::string_view line : lines)
    if (absl::ConsumePrefix(&line, value_line)) values.emplace(line);
  return values;
}

absl::Status member_notes::write(note which, const note_values& values) const {
  std::string body = absl::StrCat("uuid ", uuid_, "\n");
  for (const std::string& value : values)
    absl::StrAppend(&body, value_line, value, "\n");
  const auto write_file = [&] {
    return raft::write_text(
        *files_, directory_, file_name_of(which), raft::with_checksum(body), true);
  };
  absl::Status written = write_file();
  if (which != note::wrong_state || !absl::IsResourceExhausted(written)) return written;
  // The member stops after this note, so it has no later chance. An empty file needs no room.
  if (raft::release_reserve(*files_, directory_) && write_file().ok()) return absl::OkStatus();
  const auto empty = files_->open(path_of(which), raft::open_mode::create);
  return empty.ok() ? files_->sync_directory(directory_) : written;
}

void member_notes::write_later(
    disk_worker& disk,
    note which,
    note_values values,
    std::function<void(const absl::Status&)> done) const {
  const auto result = std::make_shared<absl::Status>();
  disk.run(
      disk_lane::background,
      [notes = *this, which, values = std::move(values), result] {
        *result = notes.write(which, values);
      },
      [result, done = std::move(done)] { done(*result); });
}

}  // namespace atomix::actors
