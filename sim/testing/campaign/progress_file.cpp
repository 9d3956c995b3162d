// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/progress_file.hpp"

#include "sim/testing/accidents/seed_note.hpp"

#include <absl/strings/str_cat.h>
#include <nlohmann/json.hpp>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace atomix::testing {
namespace {

bool read_totals(const std::string& line, totals& into) {
  try {
    nlohmann::json::parse(line).get_to(into);
    return true;
  } catch (const nlohmann::json::exception&) {
    return false;
  }
}

// Returns the new name of the file, or nothing if it could not be renamed.
std::optional<std::string> set_aside(const std::string& path) {
  std::error_code error;
  std::string aside = path + ".old";
  for (unsigned number = 2; std::filesystem::exists(aside, error); ++number)
    aside = absl::StrCat(path, ".old", number);
  std::filesystem::rename(path, aside, error);
  return error ? std::nullopt : std::optional{aside};
}

}  // namespace

absl::Status progress_file::write(std::uint64_t runs) {
  saved_at_ = watch_.seconds();
  totals until_now = sums_;
  until_now.wall_ms += static_cast<std::uint64_t>(watch_.elapsed().count());
  const std::string fresh = place_.path + ".new";
  std::ofstream file{fresh};
  file << place_.settings << "\n"
       << nlohmann::json(until_now).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)
       << "\n"
       << runs << "\n";
  file.close();
  if (file && std::rename(fresh.c_str(), place_.path.c_str()) == 0) return absl::OkStatus();
  const std::string cause = std::strerror(errno);
  std::remove(fresh.c_str());
  return absl::InvalidArgumentError(
      absl::StrCat("--progress: cannot write ", place_.path, ": ", cause));
}

void progress_file::save(std::uint64_t runs) {
  if (place_.path.empty()) return;
  if (const absl::Status s = write(runs); !s.ok())
    print_at_once(absl::StrCat("atomix sim: ", s.message(), "\n"));
}

void progress_file::save_if_due(std::uint64_t runs) {
  if (watch_.seconds() - saved_at_ >= 0.5) save(runs);
}

absl::Status progress_file::load() {
  if (place_.path.empty()) return absl::OkStatus();
  std::error_code unknown;  // then it cannot be opened either
  const std::filesystem::file_status kind = std::filesystem::status(place_.path, unknown);
  if (std::filesystem::exists(kind) && !std::filesystem::is_regular_file(kind))
    return absl::InvalidArgumentError("--progress: " + place_.path + " is no ordinary file");
  std::ifstream file{place_.path};
  const std::optional<std::uint64_t> runs = file ? read(file) : std::nullopt;
  if (file.is_open() && !runs) start_anew();
  loaded_runs_ = runs.value_or(0);
  if (loaded_runs_ != 0) {
    print_at_once(
        absl::StrCat(
            "atomix sim: ",
            place_.path,
            " has the results of ",
            loaded_runs_,
            " seeds; they are not played again.\n"));
  }
  return write(loaded_runs_);
}

// The file may be a user's, or hours of another campaign.
void progress_file::start_anew() {
  print_at_once("Starting from the beginning.\n");
  if (const auto aside = set_aside(place_.path))
    print_at_once("atomix sim: the file is kept as " + *aside + "\n");
  sums_ = {};
}

std::optional<std::uint64_t> progress_file::read(std::istream& file) {
  std::string known;
  std::string sums;
  std::getline(file, known);
  std::getline(file, sums);
  if (known != place_.settings && known.starts_with("atomix sim ")) {
    print_at_once("atomix sim: " + place_.path + " belongs to another campaign (" + known + "). ");
    return std::nullopt;
  }
  std::uint64_t runs = 0;
  if (known != place_.settings || !read_totals(sums, sums_) || !(file >> runs)) {
    print_at_once("atomix sim: " + place_.path + " is damaged. ");
    return std::nullopt;
  }
  if (runs == 0 || !is_current_ || is_current_()) return runs;
  print_at_once("atomix sim: the programs have changed since " + place_.path + " was written. ");
  return std::nullopt;
}

}  // namespace atomix::testing
