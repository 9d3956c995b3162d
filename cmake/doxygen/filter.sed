# Adapts a header for Doxygen. Line numbers stay as they are.

# Doxygen would take the first word of the description for the name of the file.
1s|^// SPDX.*|/// \\file|
s|^/// \\file |/// |

# A trailing comment would swallow the comment on the next line.
s|///<(.*)|/**<\1 */|

# The parts of a contract become titled paragraphs.
/^ *\/\/\/ /s/ (Requires|Ensures|Errors|Certainty|Cost|Units|Source): +/ \\ilinebr \\par \1\\ilinebr /g
# Their aligned continuation lines are not code.
s|^( */// ) {8,}|\1|
# Examples are indented by two spaces or more. Markdown needs four.
s|^///   ([a-z].*[;}]( +//.*)?)$|///     \1|

# The protected part of map_base and the like serves only the typed handle above it.
/^class [a-z_]+_base /,/^};/s/^ protected:/ private:/

# Specializations of other libraries' templates add no names.
/^template <.*>$/{
  N
  s/^(.*\n)struct (std|caf)::/\1struct foreign_/
}
