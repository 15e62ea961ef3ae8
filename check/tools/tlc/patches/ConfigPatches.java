package tlc2.tool.impl;

import lockstep.Fields;
import lockstep.Patch;
import tla2sany.parser.SimpleCharStream;
import tla2sany.parser.TLAplusParserConstants;
import tla2sany.parser.TLAplusParserTokenManager;
import tla2sany.parser.Token;
import tla2sany.parser.TokenMgrError;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.Value;
import util.Assert;

/** Patches for the faults in TLC's reader of configurations. Report.ts takes the line from the words "at line". */
public final class ConfigPatches {
  /** TLC takes anything that the lexer cannot read for the end of the file, and it keeps a string's escapes as they are. */
  @Patch(fault = { "1455", "1503" }, replaces = "ModelConfig.getNextToken", pinnedOnly = true)
  public static Token nextToken(TLAplusParserTokenManager lexer) {
    Token token = new Token();
    try {
      token = lexer.getNextToken();
      if (token.kind == TLAplusParserConstants.STRING_LITERAL) token.image = token.image.translateEscapes();
      if (token.kind != TLAplusParserConstants.EOF || stateOf(lexer) == TLAplusParserConstants.SPEC) return token;
    } catch (TokenMgrError unreadable) {
      if (stateOf(lexer) == TLAplusParserConstants.SPEC) refuse(lexer, unreadableText(inputOf(lexer).GetImage()));
    }
    // The file has ended within a comment. A new token is the end of the file.
    if (stateOf(lexer) != TLAplusParserConstants.IN_EOL_COMMENT) refuse(lexer, "a comment is not closed: add *)");
    return token;
  }

  private static String unreadableText(String text) {
    if (text.startsWith("\"")) return "this string is not closed, or has an unknown escape: write a backslash twice";
    return "this line has a character that TLC cannot read: remove it, or put it into a comment";
  }

  /** The queue on disk stores the number of a model value in 16 bits. */
  @Patch(fault = "1500", in = "ModelConfig.parseValue", use = "make", pinnedOnly = true)
  public static Value modelValue(String name) {
    ModelValue value = (ModelValue) ModelValue.make(name);
    if (value.index > Short.MAX_VALUE) {
      Assert.fail("The configuration file has more than 32,768 model values, which TLC would confuse: use numbers or strings.");
    }
    return value;
  }

  private static void refuse(TLAplusParserTokenManager lexer, String reason) {
    Assert.fail("Error in the configuration file at line " + inputOf(lexer).getBeginLine() + " " + reason);
  }

  private static int stateOf(TLAplusParserTokenManager lexer) {
    return Fields.get(TLAplusParserTokenManager.class, "curLexState", lexer);
  }

  private static SimpleCharStream inputOf(TLAplusParserTokenManager lexer) {
    return Fields.get(TLAplusParserTokenManager.class, "input_stream", lexer);
  }
}
